import { createServer } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { listenLocally } from '../http.ts';

/** Forwards requests to a node, and passes the body of each response through `rewrite`. */
export async function startRewritingProxy(
  nodeUrl: string,
  rewrite: (body: string, path: string) => string,
): Promise<{ url: string; close(): void }> {
  const proxy = createServer(async (request, response) => {
    const [body, headers] = [await readText(request), { 'content-type': 'application/json' }];
    const answer = await fetch(nodeUrl + request.url, body ? { method: 'POST', headers, body } : {});
    response.writeHead(answer.status, headers).end(rewrite(await answer.text(), request.url!));
  });
  return { url: await listenLocally(proxy), close: () => void proxy.close() };
}
