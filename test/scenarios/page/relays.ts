/** What the Relays view and `potoroo status` show of a gateway and a servicer. */

import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import type { NodeConfigInput } from '#config/schema.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { potoroo } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { fetchText, listenLocally } from '#test/support/http.ts';
import { findCutContent } from './browser.ts';
import { PHONE, type Site } from './site.ts';

export async function testRelays(suite: TestContext, { network, open }: Site) {
  /** Changes the configuration of a node, and reloads it. */
  function reconfigure(node: number, change: (config: NodeConfigInput) => object): void {
    editConfig(network.home(node), (config) => ({ ...config, ...change(config) }));
    process.kill(network.node(node).pid!, 'SIGHUP');
  }

  /** Checks that the Relays view fits, and that it, its route and `status` leak nothing. Returns `status` output. */
  async function checkRelayReports(page: Page, node: number, secrets: readonly string[]): Promise<string> {
    const { home, rpc_url } = network.node(node);
    assert.deepEqual(await findCutContent(page), []);
    const { stdout } = await potoroo('status', '--home', home);
    const all = [await page.content(), await fetchText(`${rpc_url}/v1/node/relays`), stdout].join('\n');
    for (const secret of secrets) assert.ok(!all.includes(secret), secret);
    return stdout;
  }

  await suite.test("the Relays view and `status` show a gateway's traffic, but no API key", async (t) => {
    const { node, port } = network.status.relays!.gateway;
    const key = 'hunter2hunter2hunter2';
    reconfigure(node, ({ gateway }) => ({
      gateway: {
        ...gateway,
        applications: [...gateway!.applications!, { ...gateway!.applications![0]!, api_keys: [key] }],
      },
    }));
    assert.equal((await fetch(`http://127.0.0.1:${port}/v1/0001/v1/query/height`)).status, 200);
    const page = await open(t, `${network.node(node).rpc_url}/#/relays`, { viewport: PHONE });
    await page
      .locator('td[data-label="Requests"]', { hasText: /^[1-9]/ })
      .first()
      .waitFor();
    // Nobody serves this service, so the gateway answers itself.
    assert.ok(!(await fetch(`http://127.0.0.1:${port}/v1/9999/`)).ok);
    await page.locator('tr:has-text("without a servicer") [data-label="Requests"]', { hasText: /^[1-9]/ }).waitFor();
    assert.match(await checkRelayReports(page, node, [key]), /^ {2}0001 {3}servicers: .*; requests: [1-9]/m);
  });

  await suite.test('the Relays view and `status` show a failing backend, but not its URL', async (t) => {
    const { node } = network.status.relays!.servicers[0]!;
    const backend = createServer((request, response) => response.writeHead(401).end(request.url));
    const { host } = new URL(await listenLocally(backend));
    t.after(() => closeHttp(backend));
    const service = { url: `http://me:hunter2@${host}/hunter2`, health_check: { path: '/' } };
    reconfigure(node, ({ servicer }) => ({
      servicer: { ...servicer, services: { ...servicer!.services, '0099': service } },
    }));
    const page = await open(t, `${network.node(node).rpc_url}/#/relays`, { viewport: PHONE });
    await page.getByLabel('Servicer problems').getByText('BACKEND_DOWN: service 0099, STATUS_401').waitFor();
    assert.match(await checkRelayReports(page, node, [host, 'hunter2']), /STATUS_401\nto do {4}check the credentials/);
  });
}
