/** Follows the systemd recipes of the manual with the archive, under a real systemd, and without Node.js or npm. */
import assert from 'node:assert/strict';
import { copyFileSync, cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { retryUntil } from '#test/support/command.ts';
import { codeBlocks } from '#test/support/pages.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { RELEASE, SUFFIX } from '../build.ts';
import { bootMachine, findMissing, type Shell } from './machine.ts';

const DEPLOY = codeBlocks('docs/operate/deploy.md', 'sh');
const SIGNER_GUIDE = codeBlocks('docs/operate/signer.md', 'sh');
const NODE = '/var/lib/potoroo/node';
const SIGNER = '/var/lib/potoroo/signer';
const PASSWORD = '/etc/potoroo/validator.password';
const AS_NODE = `sudo -u potoroo env POTOROO_HOME=${NODE} potoroo`;

export async function checkSystemd(context: ScenarioContext): Promise<void> {
  const missing = await findMissing();
  // The runner recognizes a skipped test by this format.
  if (missing.length > 0) return console.log(`﹣ this part is skipped # needs ${missing.join(', ')}`);
  const files = join(context.directory, 'files');
  mkdirSync(files);
  copyFileSync(join(RELEASE, `potoroo-${SUFFIX}.tar.gz`), join(files, `potoroo-${SUFFIX}.tar.gz`));
  const { nodes } = await prepareNetwork(localnetLayout(join(context.directory, 'network')), { validators: 1 });
  cpSync(nodes[0]!.home, join(files, 'servicer'), { recursive: true });
  const shell = await bootMachine(files, context);
  try {
    await step('the node runs as a service', () => checkNode(shell));
    await step('root gets the command that opens its database', () => checkRoot(shell));
    await step('it reads the password of an encrypted key from a credential', () => checkEncryptedKey(shell));
    await step('a remote signer signs for it', () => checkSigner(shell));
    await step('a servicer runs, and the journal has priorities and tags', () => checkJournal(shell));
  } catch (error) {
    console.log(await shell('journalctl --no-pager --lines 60'));
    throw error;
  }
}

/** Waits for a line of a unit's current run. */
function awaitLine(shell: Shell, unit: string, pattern: string, options = ''): Promise<string> {
  const run = `_SYSTEMD_INVOCATION_ID=$(systemctl show --value -p InvocationID ${unit})`;
  const command = `journalctl ${run} -t ${unit} -o cat ${options} | grep -m1 '${pattern}'`;
  return retryUntil(`${unit} logs ${pattern}`, () => shell(command));
}

/** The machine has no network to join, so its node is the only validator of its own. */
async function checkNode(shell: Shell): Promise<void> {
  const confirmUnused = SIGNER_GUIDE.get('A key without a record')!.replace('potoroo', AS_NODE);
  const [start, inspect] = DEPLOY.get('systemd')!
    .replaceAll(/potoroo-[\d.]+-linux-x64/g, `potoroo-${SUFFIX}`)
    .replace(/--join \S+ --announce \S+/, `--genesis ${NODE}/keys/genesis`)
    .replace(
      /^.* potoroo init /m,
      `install -d -o potoroo ${NODE}/keys
      install -o potoroo -m 600 servicer/keys/validator.json ${NODE}/keys
      install -o potoroo servicer/genesis.json ${NODE}/keys/genesis\n$&`,
    )
    .replace('sudo systemctl enable', (enable) => `${confirmUnused}\n${enable}`)
    .split(/(?<=enable --now potoroo\n)/);
  await shell(start!);
  await awaitLine(shell, 'potoroo', 'block committed');
  await retryUntil('the node is ready', () => shell(inspect!));
}

async function checkRoot(shell: Shell): Promise<void> {
  const refusal = await shell(`systemctl stop potoroo; ! potoroo db check --home ${NODE}`);
  assert.match(await shell(/sudo -u potoroo .*/.exec(refusal)?.[0] ?? assert.fail(refusal)), /^sound/m);
}

/** The commands that follow a unit's comment on `LoadCredential=`. */
function useCredential(unit: string, home: string): string {
  return `sed -i 's/^#LoadCredential/LoadCredential/' /etc/systemd/system/${unit}.service
    ${editConfig(home, `config.signer = { password_file: "/run/credentials/${unit}.service/validator" }`)}
    systemctl daemon-reload`;
}

async function checkEncryptedKey(shell: Shell): Promise<void> {
  await shell(`mkdir -p /etc/potoroo; (umask 077; echo correct-horse-battery > ${PASSWORD})
    potoroo keys passwd validator --home ${NODE} --new-password-file ${PASSWORD}
    ${useCredential('potoroo', NODE)}
    systemctl start potoroo`);
  await awaitLine(shell, 'potoroo', 'block committed');
}

async function checkSigner(shell: Shell): Promise<void> {
  const nodeId = await shell(SIGNER_GUIDE.get("Print the node's peer ID")!.replace('potoroo', AS_NODE));
  const prepared = await shell(`NODE_ID=${nodeId.trim()}
    cp ${NODE}/{config.json,genesis.json,keys/validator.json} .
    ${SIGNER_GUIDE.get('Prepare the signer')!.replace('10.0.0.2', '127.0.0.1')}`);
  const remote = `/ip4/127.0.0.1/tcp/26659/p2p/${prepared.trim().split('\n').at(-1)}`;
  await shell(`${useCredential('potoroo-signer', SIGNER)}
    systemctl stop potoroo
    potoroo signer export --home ${NODE} --out record.json
    ${SIGNER_GUIDE.get('Switch to the signer')!.replace('signer import', '$& --yes')}
    ${editConfig(NODE, `config.signer = { remote: "${remote}" }`)}
    rm ${NODE}/keys/validator.json
    systemctl start potoroo`);
  await awaitLine(shell, 'potoroo', 'block committed');
  assert.match(await shell(`! sudo -u potoroo ls ${SIGNER}`), /Permission denied/);
  assert.equal(await shell('find /var/lib/potoroo/{node,signer} -user root'), '');
}

async function checkJournal(shell: Shell): Promise<void> {
  const url = (await shell(`cat ${NODE}/run/rpc.url`)).trim();
  await shell(editConfig('/files/servicer', `config.servicer.node_url = "${url}"`));
  await shell(DEPLOY.get('Servicers, gateways and fishermen')!);
  await awaitLine(shell, 'potoroo-servicer', '^{"level":"info"');
  await shell('systemctl stop potoroo-signer');
  await awaitLine(shell, 'potoroo', '^{"level":"warn"', '--priority warning');
  // A gateway without a home cannot start.
  await shell(
    `useradd --system potoroo-gateway; systemctl enable --now /opt/potoroo/deploy/systemd/potoroo-gateway.service`,
  );
  await retryUntil('its error', () =>
    shell('journalctl -t potoroo-gateway -p err -o cat | grep "^error HOME_MISSING"'),
  );
  assert.doesNotMatch(await shell('journalctl --priority warning -o cat'), /"level":"info"/);
  assert.doesNotMatch(await shell('journalctl --priority info..debug -o cat'), /^<\d>|"level":"(warn|error)"/m);
}

/** A command that changes `config` in a home's config.json. */
function editConfig(home: string, change: string): string {
  const file = `"${home}/config.json"`;
  const script = `const config = require(${file}); ${change}; fs.writeFileSync(${file}, JSON.stringify(config))`;
  return `/opt/potoroo/libexec/node -e '${script}'`;
}
