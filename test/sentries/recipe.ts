/** Follows docs/operate/sentries.md on real nodes. Both validators are needed, so the hidden one must vote. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { editConfig } from '../support/edit-config.ts';
import { LocalNetwork } from '../support/local-network.ts';
import { pasteIntoShell, ROOT, shellBlocks } from '../support/pages.ts';

const PAGE = readFileSync(join(ROOT, 'docs', 'operate', 'sentries.md'), 'utf8');
const [OPEN, HIDDEN, SENTRY_A, SENTRY_B] = [1, 2, 3, 4];

/** The blocks of the numbered steps, which are indented. */
function blocksOf(language: string): string[] {
  return [...PAGE.matchAll(/^ +```(\w+)\n(.*?)^ +```$/gms)].flatMap(([, kind, code]) =>
    kind === language ? code! : [],
  );
}

test('a running validator is hidden as the manual says, and votes while either sentry is frozen or dead', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-sentries-'));
  const options = ['--validators', '2', '--full-nodes', '2', '--no-relays'];
  const network = LocalNetwork.quick(join(directory, 'network'), ...options);
  t.after(async () => {
    await network.end();
    rmSync(directory, { recursive: true, force: true });
  });
  await network.allRunning();
  const paste = (number: number, commands: string): Promise<string> =>
    pasteIntoShell(directory, `export POTOROO_HOME='${network.node(number).home}'\n${commands}`);
  const configure = (number: number, text: string): void =>
    editConfig(homeLayout(network.node(number).home), (config) => ({
      ...config,
      p2p: { ...config.p2p, ...JSON.parse(text).p2p },
    }));
  const reasons = async (): Promise<string> => {
    const response = await fetch(`${network.node(HIDDEN).rpc_url}/v1/health`);
    return ((await response.json()) as { reasons: string[] }).reasons.join();
  };
  const makesBlocks = async (): Promise<void> => network.reaches((await network.height(OPEN)) + 6, [OPEN, HIDDEN]);

  const [printPeerId, reload, check] = blocksOf('sh');
  const [sentryConfig, validatorConfig] = blocksOf('json');
  const validatorId = (await paste(HIDDEN, printPeerId!)).trim();
  const addresses: string[] = [];
  for (const sentry of [SENTRY_A, SENTRY_B]) {
    addresses.push((await paste(sentry, 'potoroo peer list --field self.multiaddrs.0')).trim());
    configure(sentry, sentryConfig!.replace('VALIDATOR_PEER_ID', validatorId));
  }
  configure(
    HIDDEN,
    validatorConfig!.replace(/\/ip4\/[^"]+SENTRY_(A|B)_PEER_ID/g, (_, which) => addresses[which === 'A' ? 0 : 1]!),
  );
  for (const number of [SENTRY_A, SENTRY_B, HIDDEN]) await paste(number, reload!);
  await network.until('both sentries carry the validator', async () => {
    return (await paste(OPEN, 'potoroo peer list')).match(/is a sentry of/g)?.length === 2;
  });
  await network.until('a status without problems', async () => /problem +none/.test(await paste(HIDDEN, check!)));
  await makesBlocks();
  for (const number of [OPEN, SENTRY_A, SENTRY_B]) {
    const response = await fetch(`${network.node(number).rpc_url}/v1/p2p/peers`);
    const { peers } = (await response.json()) as { peers: { connected: boolean }[] };
    // The other validator still dials the address from the time when this one was public.
    const shown = peers.filter(({ connected }) => connected || number !== OPEN);
    assert.ok(!JSON.stringify(shown).includes(validatorId), `node ${number} shows the validator`);
  }

  const frozen = network.node(SENTRY_A).pid!;
  process.kill(frozen, 'SIGSTOP');
  await makesBlocks().finally(() => process.kill(frozen, 'SIGCONT'));
  await network.until('the sentry is back', async () => (await reasons()) === '');

  const kill = (number: number) => paste(OPEN, `potoroo localnet node kill ${number} --dir network`);
  await kill(SENTRY_B);
  await makesBlocks();
  assert.equal(await reasons(), `route: SENTRY_UNREACHABLE ${addresses[1]}`);
  await kill(SENTRY_A);
  await network.until('the lost quorum', async () => /SENTRY_UNREACHABLE.*NO_QUORUM/.test(await reasons()));
  await paste(OPEN, `potoroo localnet node start ${SENTRY_B} --dir network`);
  await makesBlocks();
});

test('a new validator joins a local network behind a sentry as the manual says', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-sentries-'));
  const network = new LocalNetwork(join(directory, 'localnet'), '--validators', '1', '--no-relays');
  t.after(async () => {
    await network.end();
    rmSync(directory, { recursive: true, force: true });
  });
  await network.allRunning();
  const [start, check] = shellBlocks(join('docs', 'operate', 'sentries.md'));
  // The new validator has most of the stake, so a transfer is committed only with its votes.
  const script = `trap 'kill $(jobs -p); wait' EXIT
${start}
potoroo account send "$ACCOUNT" "$VALIDATOR" 1 --dir localnet --wait
until potoroo status --home hidden > /dev/null; do sleep 0.5; done
${check}`;
  const output = await pasteIntoShell(directory, script);
  assert.match(output, /^state +voting.*\npeers +1$/m);
  assert.match(output, /is a sentry of/);
});
