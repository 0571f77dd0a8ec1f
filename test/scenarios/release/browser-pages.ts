/** Pages that bundle the installed client, and call the network from Chromium. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { homeLayout } from '#config/home-layout.ts';
import { readStatus } from '#local-network/files.ts';
import { addressToBech32, toHex } from '#sdk/client.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { ROOT } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { collectErrors, launchBrowser } from '../page/browser.ts';
import { readmeExample } from './client-package.ts';
import { MNEMONIC, type Network } from './network.ts';

/** Minified, not compressed. */
const MAX_PAGE_BYTES = 50_000;

/** Opens NAME/dist/index.html of the project. Its script sets `result` to a promise. */
type OpenPage = (name: string) => Promise<{ result: unknown; loadedBytes: number }>;

export async function checkBrowserPages(network: Network): Promise<void> {
  const { project, site } = network;
  let loadedBytes = 0;
  site.server.on('request', ({ url }, response) => {
    if (!/^\/\w+\/dist\/[\w/-]+\.(html|js)$/.test(url!)) return void response.writeHead(204).end();
    const content = readFileSync(join(project.directory, url!));
    loadedBytes += content.length;
    response.setHeader('content-type', url!.endsWith('.js') ? 'text/javascript' : 'text/html').end(content);
  });
  await using browser = await launchBrowser();
  const open: OpenPage = async (name) => {
    loadedBytes = 0;
    const page = await browser.newPage();
    const errors = collectErrors(page);
    await page.goto(`${site.url}/${name}/dist/index.html`);
    const result: unknown = await page.evaluate('globalThis.result');
    await page.close();
    assert.deepEqual(errors, []);
    return { result, loadedBytes };
  };
  await step("an esbuild page runs the manual's programs, and relays", () => checkManual(network, open));
  await checkVitePages(network, open);
}

async function checkManual({ project, client, genesisHash, layout }: Network, open: OpenPage): Promise<void> {
  const to = addressToBech32('a2'.repeat(20));
  const gatewayHome = homeLayout(layout.home(readStatus(layout).relays!.gateway.node));
  const gatewayKey = toHex(seedsIn(gatewayHome.gatewayKeys)[0]!);
  const contents = `import { Client, signerFromKey } from 'potoroo/client';
import { pay } from './manual-pay.js';
import { firstPayment } from './manual-firstPayment.js';
const client = new Client('${client.url}');
globalThis.result = (async () => [
  await pay('${client.url}', '${genesisHash}', '${MNEMONIC}', '${to}'),
  await firstPayment(client, '${to}', 1n),
  (await client.relay(signerFromKey('${gatewayKey}'), { service: '0001', path: '/v1/version' })).status,
])();`;
  project.write('page.js', contents);
  project.write('manual/dist/index.html', '<!doctype html><script src="./bundle.js"></script>');
  await project.run([
    join(ROOT, 'node_modules/.bin/esbuild'),
    'page.js',
    '--bundle',
    '--outfile=manual/dist/bundle.js',
  ]);
  assert.deepEqual((await open('manual')).result, [1_000n, 1_000n, 200]);
}

async function checkVitePages({ project, client, genesisHash }: Network, open: OpenPage): Promise<void> {
  async function runPage(name: string, script: string) {
    project.write(`${name}/index.html`, '<!doctype html><script type="module" src="./main.js"></script>');
    project.write(`${name}/main.js`, script);
    await project.run([process.execPath, 'node_modules/vite/bin/vite.js', 'build', name, '--base', './']);
    return open(name);
  }

  for (const [index, name] of ['potoroo-client', 'potoroo/client'].entries()) {
    await step(`a Vite page that reads the height with ${name} loads less than 50 kB`, async () => {
      const script = `import { Client } from '${name}';
globalThis.result = new Client('${client.url}').height();`;
      const { result, loadedBytes } = await runPage(`height${index}`, script);
      assert.ok((result as bigint) >= 1n);
      console.log(`       ${loadedBytes} bytes loaded`);
      assert.ok(loadedBytes < MAX_PAGE_BYTES, `${loadedBytes} bytes`);
    });
  }

  await step('a Vite page that uses only Connection has less than 50 kB in all', async () => {
    const script = `import { Connection } from 'potoroo-client';
globalThis.result = new Connection('${client.url}').height();`;
    assert.ok(((await runPage('connection', script)).result as bigint) >= 1n);
    const assets = join(project.directory, 'connection/dist/assets');
    const bytes = readdirSync(assets).reduce((sum, file) => sum + statSync(join(assets, file)).size, 0);
    console.log(`       ${bytes} bytes built`);
    assert.ok(bytes < MAX_PAGE_BYTES, `${bytes} bytes`);
  });

  await step("a Vite page runs the README's example, subscribes and verifies a balance", async () => {
    const to = addressToBech32('a4'.repeat(20));
    project.write('pay/pay.ts', readmeExample(project));
    const script = `import { Client } from 'potoroo-client';
import { pay } from './pay.ts';
const client = new Client('${client.url}');
globalThis.result = (async () => {
  const paid = await pay('${client.url}', '${MNEMONIC}', '${to}');
  const trust = await client.trustGenesis('${genesisHash}');
  const { amount } = await client.verifiedBalance('${to}', trust);
  for await (const event of client.subscribe({ events: ['transaction'], recipient: '${to}', from: 1 })) return [paid, amount, event.amount];
})();`;
    assert.deepEqual((await runPage('pay', script)).result, [1_000n, 1_000n, 1_000n]);
  });
}
