/** The scenario `client-package` packs `potoroo-client`, and uses it in an empty project with its users' tools. */

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Browser } from 'playwright-core';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { closeHttp } from '../../runtime/io/http/listen.ts';
import { version } from '../../runtime/io/process/version.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import * as library from '../../sdk/client.ts';
import { sha256 } from '../../wasm/hash/hash.ts';
import { collectErrors, launchBrowser } from '../page/browser.ts';
import { outputOf } from '../support/command.ts';
import { withExtraCertificates } from '../support/environment.ts';
import { listenLocally } from '../support/http.ts';
import { OneNode } from '../support/networks/one-node.ts';
import { ROOT } from '../support/pages.ts';

const VITE = 'vite@8.4.6';
/** Minified, not compressed. */
const MAX_PAGE_BYTES = 50_000;
const MAX_PACKED_BYTES = 500_000;
const MNEMONIC = `${'abandon '.repeat(11)}about`;

/** A wrong type must be an error, or the declarations could be `any`. */
const TYPE_CHECK = `
// @ts-expect-error
export const wrong = (client: Client): Promise<string> => client.height();
`;

const project = temporaryDirectory();
const installed = join(project, 'node_modules', 'potoroo-client');
const tarball = join(project, `potoroo-client-${version()}.tgz`);

function run(...command: string[]): Promise<string> {
  return outputOf(command, { cwd: project, env: withExtraCertificates() });
}

function write(path: string, text: string): void {
  mkdirSync(join(project, path, '..'), { recursive: true });
  writeFileSync(join(project, path), text);
}

describe('the client package', () => {
  let node: OneNode;
  let browser: Browser;
  let siteUrl = '';
  /** The paths of the files that the site has served. */
  let served: string[] = [];
  const site = createServer(({ url }, response) => {
    if (!/^\/\w+\/dist\/[\w/-]+\.(html|js)$/.test(url!)) return void response.writeHead(204).end();
    served.push(join(project, url!));
    response.setHeader('content-type', url!.endsWith('.js') ? 'text/javascript' : 'text/html');
    response.end(readFileSync(served.at(-1)!));
  });

  before(async () => {
    await run(process.execPath, join(ROOT, 'scripts/release/client-package.mjs'), project);
    // As after `npm init`, the project is CommonJS.
    write('package.json', '{ "private": true }');
    await run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', tarball, VITE);
    symlinkSync(ROOT, join(project, 'node_modules', 'potoroo'));
    siteUrl = await listenLocally(site);
    process.env.POTOROO_RPC__CORS_ORIGINS = siteUrl;
    node = await OneNode.start(join(project, 'network'));
    browser = await launchBrowser();
  });
  after(() => Promise.all([browser?.close(), node?.stop(), closeHttp(site)]));

  /** Builds a page with Vite, and opens it. @param script sets `result` to a promise */
  async function runPage(name: string, script: string) {
    write(`${name}/index.html`, '<!doctype html><script type="module" src="./main.js"></script>');
    write(`${name}/main.js`, script);
    await run(process.execPath, 'node_modules/vite/bin/vite.js', 'build', name, '--base', './');
    served = [];
    const page = await browser.newPage();
    const errors = collectErrors(page);
    await page.goto(`${siteUrl}/${name}/dist/index.html`);
    const result: unknown = await page.evaluate('globalThis.result');
    await page.close();
    assert.deepEqual(errors, []);
    return { result, loadedBytes: served.reduce((sum, file) => sum + statSync(file).size, 0) };
  }

  const readmeExample = (): string =>
    /^```ts\n(.*?)^```$/ms.exec(readFileSync(join(installed, 'README.md'), 'utf8'))![1]!;

  it('is small, has no dependencies or scripts, and has its licences', (t) => {
    const manifest = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
    assert.deepEqual(
      Object.keys(manifest).filter((key) => /dependencies|scripts|bin/i.test(key)),
      [],
    );
    assert.equal(manifest.sideEffects, false);
    assert.deepEqual(readdirSync(installed).sort(), ['LICENSE', 'README.md', 'lib', 'package.json', 'types']);
    assert.match(readFileSync(join(installed, 'lib/LICENSES.txt'), 'utf8'), /^@noble\/curves /m);
    t.diagnostic(`${statSync(tarball).size} bytes packed`);
    assert.ok(statSync(tarball).size < MAX_PACKED_BYTES);
  });

  it('has the exports of the SDK, for import and for require', async () => {
    for (const load of ["import('potoroo-client')", "Promise.resolve(require('potoroo-client'))"]) {
      const names = await run(process.execPath, '-e', `${load}.then((all) => console.log(Object.keys(all).join()))`);
      assert.equal(names.trim(), Object.keys(library).join());
    }
  });

  for (const [module, moduleResolution] of [
    ['node16', 'node16'],
    ['esnext', 'bundler'],
  ] as const) {
    it(`compiles with the setting ${moduleResolution}, without skipLibCheck or other types`, async () => {
      const files = ['potoroo-client', 'potoroo/client'].flatMap((name, index) =>
        ['ts', 'mts'].map((extension) => {
          const file = `program-${index}.${extension}`;
          write(file, readmeExample().replace('potoroo-client', name) + TYPE_CHECK);
          return file;
        }),
      );
      const compilerOptions = {
        strict: true,
        target: 'es2022',
        lib: ['es2022'],
        types: [],
        noEmit: true,
        module,
        moduleResolution,
      };
      write('tsconfig.json', JSON.stringify({ compilerOptions, files }));
      for (const compiler of ['typescript', 'typescript-native'])
        await run(process.execPath, join(ROOT, 'node_modules', compiler, 'bin/tsc'));
    });
  }

  for (const [index, name] of ['potoroo-client', 'potoroo/client'].entries()) {
    it(`a Vite page that reads the height with ${name} loads less than 50 kB`, async (t) => {
      const script = `import { Client } from '${name}';
globalThis.result = new Client('${node.entry.rpc_url}').height();`;
      const { result, loadedBytes } = await runPage(`height${index}`, script);
      assert.ok((result as bigint) >= 1n);
      t.diagnostic(`${loadedBytes} bytes loaded`);
      assert.ok(loadedBytes < MAX_PAGE_BYTES, `${loadedBytes} bytes`);
    });
  }

  it('a Vite page that uses only Connection has less than 50 kB in all', async (t) => {
    const script = `import { Connection } from 'potoroo-client';
globalThis.result = new Connection('${node.entry.rpc_url}').height();`;
    assert.ok(((await runPage('connection', script)).result as bigint) >= 1n);
    const assets = join(project, 'connection/dist/assets');
    const bytes = readdirSync(assets).reduce((sum, file) => sum + statSync(join(assets, file)).size, 0);
    t.diagnostic(`${bytes} bytes built`);
    assert.ok(bytes < MAX_PAGE_BYTES, `${bytes} bytes`);
  });

  it("a Vite page runs the README's example, subscribes and verifies a balance", async () => {
    const { rpc_url: url, home } = node.entry;
    const [funder, payer, to] = [
      library.signerFromKey(node.accountSeeds[0]!),
      library.signerFromMnemonic(MNEMONIC),
      'a1'.repeat(20),
    ];
    await new library.Client(url).send(
      funder,
      library.messages.send({ from: funder.address, to: payer.address, amount: 1_000_000n }),
    );
    write('pay/pay.ts', readmeExample());
    const script = `import { Client } from 'potoroo-client';
import { pay } from './pay.ts';
const client = new Client('${url}');
globalThis.result = (async () => {
  const paid = await pay('${url}', '${MNEMONIC}', '${to}');
  const trust = await client.trustGenesis('${toHex(sha256(readFileSync(join(home, 'genesis.json'))))}');
  const { amount } = await client.verifiedBalance('${to}', trust);
  for await (const event of client.subscribe({ events: ['transaction'], recipient: '${to}', from: 1 })) return [paid, amount, event.amount];
})();`;
    assert.deepEqual((await runPage('pay', script)).result, [1_000n, 1_000n, 1_000n]);
  });
});
