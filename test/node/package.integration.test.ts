import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename, join, relative } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { homeLayout } from '../../actors/home-layout.ts';
import { localnetLayout, readStatus } from '../../local-network/files.ts';
import { closeHttp } from '../../runtime/io/http/listen.ts';
import { environmentOf, LARGE_MACHINE } from '../../runtime/testing/machines.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { FileSet } from '../../scripts/docs/testing/links.ts';
import {
  Client,
  decodeTransaction,
  isSigned,
  messages,
  parseTransactionFile,
  signerFromKey,
  signerFromMnemonic,
  toHex,
} from '../../sdk/client.ts';
import { collectErrors, launchBrowser, skip } from '../page/browser.ts';
import { BATCH_TRANSFERS, commitBatch } from '../support/checks/signature-pool.ts';
import { outputOf, until } from '../support/command.ts';
import { withExtraCertificates } from '../support/environment.ts';
import { listenLocally } from '../support/http.ts';
import { seedsIn } from '../support/networks/account-seeds.ts';
import { ROOT, readPage, shellBlocks } from '../support/pages.ts';
import { RunningProcess } from '../support/running-command.ts';

/** The result of `npm pack`, installed outside any checkout as a user would. */

/** Everything that may be in the package. */
const PRODUCT = [
  /^(package\.json|(README|CONTRIBUTING|SECURITY)\.md|LICENSE|bin\/(potoroo|node-version\.js|package\.json))$/,
  /^dist\/threads\/([\w-]+\.c?js(\.map)?|LICENSES\.txt|commit\.txt)$/,
  /^dist\/client\/([\w-]+\.js|package\.json|LICENSES\.txt)$/,
  /^dist\/sbom\.cdx\.json$/,
  /^dist\/page\/([\w.-]+\.(html|js|css|svg|wasm)(\.gz|\.map)?|LICENSES\.txt)$/,
  /^dist\/types\/([\w/-]+\.d\.ts|package\.json)$/,
  /^wasm\/build\/\w+\.(plain|simd|relaxed)\.wasm$/,
  /^actors\/pocket\/chain\/proto\/[\w/]+\.proto$/,
  /^examples\/(README\.md|[\w-]+\.mjs)$/,
  /^docs\/([\w/-]+\.md|reference\/[\w.-]+\.json|images\/[\w-]+\.png)$/,
  /^bench\/(README\.md|results\/[\w-]+\.(md|svg))$/,
  /^deploy\/(systemd\/potoroo(-\w+)*\.service|grafana\/\w+\.json|prometheus\/(prometheus|potoroo\.rules)\.yml)$/,
  /^deploy\/helm\/potoroo\/(Chart\.yaml|values\.(yaml|schema\.json)|(templates|dashboards|rules)\/[\w-]+\.(yaml|tpl|txt|json))$/,
];
/** A larger package contains something unintended. */
const MAX_PACKED_BYTES = 14_000_000;

/** Large directories. Of the compiled sources, `dist/cli` stays to show that they are not packed. */
const NOT_COPIED = /^(\.git|\.cache|localnet|release|(.*\/)?node_modules|dist\/(actors|test|threads\/compiled))$/;

/** Private files that a checkout may have: keys, homes and networks. */
const PRIVATE = ['home/keys/validator.json', 'keys/node.key', 'localnet/node-1/signer/record', 'docs/operate/me.key'];

const PROGRAM = `
import { genesisValidators, hasCode, parseGenesis, parseStateProof, type Trust, trustGenesis } from 'potoroo/light-client';
import type { StateProofJson } from 'potoroo/light-client';

export const height = (json: StateProofJson): number => json.height;
// @ts-expect-error a number is not a string: the types are there
export const text = (json: StateProofJson): string => json.height;
export const trust = (genesis: string): Trust => trustGenesis(parseGenesis(genesis));
export const count = (genesis: string): number => genesisValidators(parseGenesis(genesis)).list.length;
export const refused = (json: unknown): boolean => {
  try {
    return parseStateProof(json) === undefined;
  } catch (error) {
    return hasCode(error, 'PROOF_MALFORMED');
  }
};
`;

const PAGES = ['docs/develop/client.md', 'docs/develop/exchange.md'].map(readPage).join('\n');
/** The programs in the client's manual. The first one sends a transfer and verifies the balance. */
const MANUAL = [...PAGES.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, source], index) => ({
  file: `manual-${index}.ts`,
  source: source!,
}));
/** The files of the actor library's manual, each named in its first line. */
const ACTORS_MANUAL = [...readPage('docs/develop/actors.md').matchAll(/^```ts\n\/\/ (\S+)\n(.*?)^```$/gms)];
const ACTORS_MISUSE = `
import { defineActor, type Peer } from 'potoroo/actors';
import { counter } from './protocol.js';

// @ts-expect-error the amount is a number
export const add = (peer: Peer<typeof counter>) => peer.ask('add', { amount: '1' });
// @ts-expect-error the request has no handler
export default defineActor({ protocol: counter, start: () => ({ tell: { reset() {} } }) });
`;
const TSC = join(ROOT, 'node_modules', 'typescript-native', 'bin', 'tsc');
const MNEMONIC = `${'abandon '.repeat(11)}about`;

/** No types of the DOM, Node.js or other packages, and every declaration file is checked. */
const TYPESCRIPT = {
  compilerOptions: {
    strict: true,
    target: 'es2022',
    lib: ['es2022'],
    module: 'nodenext',
    types: [],
    skipLibCheck: false,
  },
  files: ['program.ts', ...MANUAL.map(({ file }) => file)],
};

describe('the package', () => {
  const directory = temporaryDirectory();
  const checkout = join(directory, 'checkout');
  const installed = join(directory, "Zoë's node");
  let files: string[] = [];
  let tarball = '';
  const run = (command: readonly string[], env = process.env) => outputOf(command, { cwd: installed, env });

  before(async () => {
    cpSync(ROOT, checkout, { recursive: true, filter: (path) => !NOT_COPIED.test(relative(ROOT, path)) });
    for (const path of PRIVATE) {
      mkdirSync(join(checkout, path, '..'), { recursive: true });
      writeFileSync(join(checkout, path), 'secret');
    }
    // Skip the scripts, because this checkout is already built.
    const stdout = await outputOf(['npm', 'pack', '--ignore-scripts', '--json'], { cwd: checkout });
    files = (JSON.parse(stdout) as { files: { path: string }[] }[])[0]!.files.map(({ path }) => path);
    tarball = join(checkout, readdirSync(checkout).find((name) => name.endsWith('.tgz'))!);
    mkdirSync(installed);
    // The package `node` needs its install script. Potoroo must work with or without its own.
    const project = { private: true, type: 'module', allowScripts: { node: true } };
    writeFileSync(join(installed, 'package.json'), JSON.stringify(project));
    const packages = [tarball, 'node@latest'];
    await run(['npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...packages], withExtraCertificates());
  });

  it('contains the product and nothing else', () => {
    const others = files.filter((path) => !PRODUCT.some((pattern) => pattern.test(path)));
    assert.deepEqual(others, []);
    for (const file of ['dist/threads/main.js', 'dist/page/index.html']) assert.ok(files.includes(file), file);
    assert.ok(statSync(tarball).size < MAX_PACKED_BYTES, `${basename(tarball)}: ${statSync(tarball).size} bytes`);
  });

  it('has every file that its pages link to', () => {
    assert.deepEqual(new FileSet(checkout, files).findBrokenLinks(), []);
  });

  /** The environment of a shell in the project: the package's command and the newest Node come first. */
  const shellEnv = { ...process.env, PATH: `${join(installed, 'node_modules', '.bin')}:${process.env.PATH}` };

  /** Runs a JavaScript module in the project, and returns its output. */
  const runScript = (script: string) => run([process.execPath, '--input-type=module', '-e', script]);

  it('supervises the counter of the example, and then exits', async () => {
    cpSync(join(installed, 'node_modules/potoroo/examples/counter.mjs'), join(installed, 'example.mjs'));
    for (const node of [process.execPath, 'node'])
      assert.equal(await run([node, 'example.mjs'], shellEnv), 'count: 2\ncount: 5\ncount: 1\nrestarts: 1\n');
  });

  it("compiles and runs the actor library's manual", async () => {
    const project = join(installed, 'actors');
    mkdirSync(project);
    for (const [, file, source] of ACTORS_MANUAL) writeFileSync(join(project, file!), source!);
    writeFileSync(join(project, 'misuse.ts'), ACTORS_MISUSE);
    // The manual's program needs these two globals. The library's declarations need none.
    const globals =
      'interface ImportMeta { resolve(path: string): string } const console: { log(value: unknown): void };';
    writeFileSync(join(project, 'globals.d.ts'), `declare global { ${globals} }\nexport {};`);
    writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions: TYPESCRIPT.compilerOptions }));
    await run([process.execPath, TSC, '-p', project]);
    assert.equal(await run([process.execPath, 'actors/main.js']), '{ count: 12 }\n');
  });

  describe('with a running network', () => {
    const layout = localnetLayout(join(installed, 'localnet'));
    const site = createServer();
    let siteUrl = '';
    let network: RunningProcess;
    let client: Client;
    /** The first arguments of the manual's `pay`. */
    let account: string[];

    /** Like Ctrl-C, it signals both npx and the network. */
    function stop(): Promise<unknown> {
      if (!network.hasExited) process.kill(-network.pid, 'SIGINT');
      return network.exit;
    }

    before(async () => {
      siteUrl = await listenLocally(site);
      const env = { ...process.env, ...environmentOf(LARGE_MACHINE), POTOROO_RPC__CORS_ORIGINS: siteUrl };
      const command = ['npx', 'potoroo', 'localnet', '--validators', '1', '--json'];
      network = new RunningProcess(command, { cwd: installed, env, detached: true });
      writeFileSync(join(installed, 'program.ts'), PROGRAM);
      for (const { file, source } of MANUAL) writeFileSync(join(installed, file), source);
      writeFileSync(join(installed, 'tsconfig.json'), JSON.stringify(TYPESCRIPT));
      await run([process.execPath, TSC, '-p', installed]);

      const node = await until('the node runs', () => {
        network.assertRunning();
        return existsSync(layout.status) && readStatus(layout).nodes.find(({ state }) => state === 'running');
      });
      client = new Client(node.rpc_url);
      await until('the second block', async () => (await client.height()) > 1n);
      const funder = signerFromKey(seedsIn(layout.accounts)[0]!);
      const to = signerFromMnemonic(MNEMONIC).address;
      await client.send(funder, messages.send({ from: funder.address, to, amount: 1_000_000n }));
      const genesis = readFileSync(join(node.home, 'genesis.json'));
      account = [client.url, createHash('sha256').update(genesis).digest('hex'), MNEMONIC];
    });
    after(async () => {
      await Promise.all([stop(), closeHttp(site)]);
      assert.match(network.output, /^\s*npx potoroo /m, 'commands to try are called as this one was');
      const { validators, height, state_hashes_equal } = JSON.parse(network.stdout);
      assert.deepEqual({ validators, state_hashes_equal }, { validators: 1, state_hashes_equal: true });
      assert.ok(height >= 3);
    });

    /** Runs the shell blocks of a page. */
    function runPage(page: string, setup: string): Promise<string> {
      const script = `set -e\n${setup}\n${shellBlocks(page).join('')}`;
      return run(['bash', '-c', script], { ...shellEnv, NODE: client.url });
    }

    describe('a program', { concurrency: true }, () => {
      it('uses the light client', async () => {
        const script = `import { count, refused } from './program.js';
import { readFileSync } from 'node:fs';
console.log(count(readFileSync('localnet/node-1/genesis.json', 'utf8')), refused({}));`;
        assert.equal(await runScript(script), '1 true\n');
      });

      it('sends a transfer and verifies the balance in Node', async () => {
        const script = `import { pay } from './manual-0.js';
import { readFileSync } from 'node:fs';
const proto = readFileSync(new URL(import.meta.resolve('potoroo/proto/transaction.proto')), 'utf8');
console.log(await pay(...${JSON.stringify(account)}, '${'a1'.repeat(20)}'), proto.includes('message Transaction'));`;
        assert.equal(await runScript(script), '1000n true\n');
      });

      it('does the same in Chromium, and subscribes and relays there', { skip }, async (t) => {
        const to = 'a2'.repeat(20);
        const gatewayKey = toHex(seedsIn(homeLayout(layout.home(1)).gatewayKeys)[0]!);
        const contents = `import { Client, signerFromKey } from 'potoroo/client';
import { pay } from './manual-0.js';
import { firstPayment } from './manual-1.js';
const client = new Client('${client.url}');
globalThis.run = async () => [
  await pay(...${JSON.stringify(account)}, '${to}'),
  await firstPayment(client, '${to}', 1n),
  (await client.relay(signerFromKey('${gatewayKey}'), { service: '0001', path: '/v1/version' })).status,
];`;
        writeFileSync(join(installed, 'page.js'), contents);
        const esbuild = join(ROOT, 'node_modules', '.bin', 'esbuild');
        await run([esbuild, 'page.js', '--bundle', '--outfile=bundle.js']);
        site.on('request', (_request, response) => response.setHeader('content-type', 'text/html').end());
        const browser = await launchBrowser();
        t.after(() => browser.close());
        const page = await browser.newPage();
        const errors = collectErrors(page);
        await page.goto(siteUrl);
        await page.addScriptTag({ path: join(installed, 'bundle.js') });
        assert.deepEqual([await page.evaluate('run()'), errors], [[1_000n, 1_000n, 200], []]);
      });

      it('of the examples runs as their page says', async () => {
        const output = await runPage('examples/README.md', 'ln -s node_modules/potoroo/examples examples');
        assert.match(output, /has 250 uPOKT\.\nBlock \d+: 250 uPOKT from \w+\nReceived 250 uPOKT\.\n/);
        assert.match(output, /^height,.*\n.*,250,upokt,\d+,0\n.*,1000000,upokt,\d+,0\n$/m);
      });

      it('signs offline as the manual says', async () => {
        const from = signerFromKey(seedsIn(layout.accounts)[1]!).address;
        const to = 'a3'.repeat(20);
        // Only `tx sign` gets the keys.
        const setup = `export POTOROO_HOME=$PWD/nobody FROM=${from} TO=${to}
potoroo() { if [ "$2" = sign ]; then command potoroo "$@" --yes --dir localnet 2>shown; else command potoroo "$@"; fi; }`;
        assert.match(await runPage('docs/operate/offline-signing.md', setup), /^state +committed/m);
        assert.match(readFileSync(join(installed, 'shown'), 'utf8'), new RegExp(`^to +${to}\\namount +1000$`, 'm'));
        const signed = parseTransactionFile(JSON.parse(readFileSync(join(installed, 'signed.json'), 'utf8')));
        assert.ok(isSigned(signed));
        assert.equal((await client.waitForCommit(await client.broadcast(signed))).hash, signed.hash);
        assert.equal(await client.balance(to), 1_000n);
      });
    });

    it('answers every typed query', async () => {
      const { address } = signerFromMnemonic(MNEMONIC);
      const { value: last } = await client.history(address).next();
      const at = { height: last!.height };
      const amount = await client.balance(address, at);
      assert.deepEqual((await client.balanceHistory(address).next()).value, { ...at, amount });
      assert.deepEqual((await client.tokenBalances(address, at).next()).value, {
        denom: 'upokt',
        path: 'upokt',
        amount,
      });
      assert.deepEqual((await client.blockTransactions(at))[last!.index], last);
      const { message } = decodeTransaction((await client.block(at)).transactions[last!.index]!);
      assert.equal(await client.fee(message), last!.fee);
      const [application] = await client.actors('application');
      assert.deepEqual(await client.actor('application', application!.address), application);
      assert.equal(await client.actor('validator', address), null);
      assert.ok((await client.session(application!.address, '0001')).servicers.length > 0);
      assert.ok((await client.supply()).accounts > 0n);
      assert.ok((await client.governance()).parameters.some(({ name }) => name === 'message_send_fee'));
      assert.equal((await client.retention()).pruned, false);
      assert.deepEqual(await client.claims({ servicer: address }), []);
      assert.ok((await client.services()).every(({ computeUnits }) => computeUnits > 0n));
      const trust = await client.trustGenesis(account[1]!);
      await assert.rejects(client.verifiedBalance(address, trust, { minHeight: 1e9 }), { code: 'PROOF_STALE' });
      await assert.rejects(client.trustGenesis('00'.repeat(32)), { code: 'GENESIS_HASH' });
    });

    it('verifies signatures on threads, as on a large machine', async () => {
      assert.ok((await commitBatch(readStatus(layout).nodes[0]!, seedsIn(layout.accounts)[2]!)) >= BATCH_TRANSFERS);
    });

    it('runs it on the newest Node', async () => {
      // npx finds the Node that is installed beside potoroo before any other.
      const node = await run(['npx', 'node', '--version']);
      const newest = readFileSync(join(installed, 'node_modules', 'node', 'package.json'), 'utf8');
      assert.equal(node.trim(), `v${JSON.parse(newest).version}`);
    });
  });
});
