import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { broadcastTxSync } from '../../../actors/pocket/api/routes/broadcast.ts';
import { listenLocally, postJson } from '../http.ts';
import { RunningCommand } from '../running-command.ts';

/** Runs a command, and kills it at its first broadcast. The node gets that transaction, and no later one. */
export async function killAtFirstBroadcast(nodeUrl: string, ...parameters: string[]): Promise<void> {
  const proxy = createServer(async (request, response) => {
    const body = await text(request).catch(() => null);
    if (body === null || command.child.killed) return;
    if (request.url === broadcastTxSync.path) command.child.kill('SIGKILL');
    const url = nodeUrl + request.url;
    const answer = await (body === '' ? fetch(url) : postJson(url, JSON.parse(body)));
    response.writeHead(answer.status, { 'content-type': 'application/json' }).end(await answer.text());
  });
  const command = new RunningCommand(...parameters, '--node', await listenLocally(proxy));
  const code = await command.exit;
  proxy.close().closeAllConnections();
  assert.equal(code, null, command.output);
}
