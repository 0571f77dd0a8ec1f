import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { healthJson, signUntil } from '#sdk/client/testing/scripted-node.ts';
import { toTransactionFile } from '#sdk/client/transactions/transaction-file.ts';
import { listenLocally } from '#test/support/http.ts';
import { runCommand } from '../../testing/in-process.ts';

const READS: Readonly<Record<string, readonly [status: number, body: object]>> = {
  '/v1/health': [200, healthJson()],
  '/v1/query/all_chain_params': [200, [{ parameter_name: 'message_send_fee', parameter_value: '10' }]],
  '/v1/query/validator': [404, { code: 'ACTOR_NOT_FOUND', message: '' }],
};

test("after a proxy's error, a command says that the outcome is unknown and how to learn it", async (t) => {
  const proxy = createServer(({ url = '' }, response) =>
    response.writeHead(READS[url]?.[0] ?? 499).end(JSON.stringify(READS[url]?.[1])),
  );
  t.after(() => proxy.close().closeAllConnections());
  const signed = await signUntil(100n);
  const file = join(temporaryDirectory(), 'signed.json');
  writeFileSync(file, JSON.stringify(toTransactionFile(signed)));
  const { code, stderr } = await runCommand('tx', 'broadcast', file, '--node', await listenLocally(proxy));
  assert.equal(code, 1);
  assert.match(stderr, new RegExp(`NODE_ANSWER.*${signed.hash} is unknown.*499.*height 100.*potoroo query tx`));
});
