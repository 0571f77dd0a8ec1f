/** Commands whose first broadcast meets a fault, after they have made their checks and before the node gets it. */
import assert from 'node:assert/strict';
import { createServer, request as forward } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { broadcastTxCommit, broadcastTxSync } from '#api/routes/transactions/broadcast.ts';
import { listenLocally } from '../http.ts';
import { RunningCommand } from '../running-command.ts';

/** Runs a command until it exits. Its broadcasts reach the node only when `intervene` has finished. */
export async function interceptBroadcast(
  nodeUrl: string,
  parameters: readonly string[],
  intervene: (command: RunningCommand) => unknown,
): Promise<RunningCommand> {
  let intervention: Promise<unknown> | undefined;
  const proxy = createServer(async (request, response) => {
    const body = await buffer(request).catch(() => null);
    if (body === null || command.child.killed) return;
    const { url, method, headers } = request;
    if (url === broadcastTxSync.path || url === broadcastTxCommit.path) {
      intervention ??= Promise.resolve(intervene(command));
      await intervention;
    }
    forward(nodeUrl + url, { method, headers, agent: false })
      .on('response', (answer) => answer.pipe(response.writeHead(answer.statusCode!, answer.headers)))
      .on('error', () => response.destroy())
      .end(body);
  });
  const command = new RunningCommand(...parameters, '--node', await listenLocally(proxy));
  await command.exit;
  proxy.close().closeAllConnections();
  assert.ok(intervention, `nothing was broadcast:\n${command.output}`);
  return command;
}

/** Runs a command, and kills it at its first broadcast. The node gets that transaction, and no later one. */
export async function killAtFirstBroadcast(nodeUrl: string, ...parameters: string[]): Promise<void> {
  const { exit, output } = await interceptBroadcast(nodeUrl, parameters, ({ child }) => child.kill('SIGKILL'));
  assert.equal(await exit, null, output);
}
