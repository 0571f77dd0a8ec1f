import { EventEmitter, once } from 'node:events';
import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import * as fc from '#runtime/testing/fast-check.ts';
import { type ScriptedBackend, summarize } from './scripted-backend.ts';

const length = fc.constantFrom(1, 80, 5_000, 70_000, 400_000);
const common = {
  path: fc.constantFrom('/', '/monitor/heads/main', '/v1/chat?model=a%2Fb&n=1'),
  /** The chunks of the request's body, and of the response's. */
  upload: fc.array(length, { maxLength: 2 }),
  chunks: fc.array(length, { maxLength: 3 }),
  type: fc.constantFrom('application/json', 'text/plain', 'text/event-stream', 'application/x-ndjson', 'audio/ogg', ''),
  login: fc.constantFrom({}, { authorization: 'Bearer sk-unused' }, { 'x-api-key': 'unused' }),
};
const whole = fc.record({
  ...common,
  method: fc.constantFrom('GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'),
  status: fc.constantFrom(200, 200, 201, 202, 204, 304, 400, 403, 404, 409, 429, 500, 503),
  framing: fc.constantFrom('length', 'chunked', 'close'),
  ending: fc.constant('at once'),
});
/** The backend sends each chunk only when the client has everything before it, so buffering makes the script hang. */
const stepwise = fc.record({
  ...common,
  method: fc.constantFrom('GET', 'POST'),
  status: fc.constantFrom(200, 201),
  framing: fc.constantFrom('chunked', 'chunked', 'close'),
  ending: fc.constantFrom('backend ends', 'backend aborts', 'client aborts'),
});
/** Not a read, because a gateway's own copy of a read does not end with its client. */
const abandoned = stepwise.map((script) => ({
  ...script,
  method: 'POST',
  ending: 'client aborts before the head' as const,
}));
export const httpScripts = fc.oneof({ arbitrary: whole, weight: 4 }, { arbitrary: stepwise, weight: 4 }, abandoned);
type Script = typeof httpScripts extends fc.Arbitrary<infer T> ? T : never;

const REQUEST_HEADERS = { 'mcp-session-id': 'session 1', 'mcp-protocol-version': '2025-06-18', 'last-event-id': '7' };
const RESPONSE_HEADERS = { 'mcp-session-id': 'session 2', 'retry-after': '3', etag: '"a"' };

/** Plays both ends of one HTTP exchange, and returns what each has seen. */
export async function playHttp(script: Script, backend: ScriptedBackend, url: string): Promise<unknown[]> {
  const { method, path, login, ending } = script;
  // Text names the backend's address, which is masked in an error.
  const chunks = script.chunks.map((bytes) =>
    backend.content(bytes, script.type === 'audio/ogg' || script.status >= 300),
  );
  const arrivals = new EventEmitter();
  // A gateway may send a read more than once, so each response has its position in this list as a header.
  const responses: ServerResponse[] = [];
  const onRequest = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const headers = Object.keys(REQUEST_HEADERS).map((name) => request.headers[name]);
    arrivals.emit('request', response, [request.method, request.url, headers, summarize(await buffer(request))]);
    response.setHeader('x-response', responses.push(response) - 1);
    if (ending === 'at once') writeHead(script, response).end(Buffer.concat(chunks));
    else if (ending !== 'client aborts before the head') writeHead(script, response).flushHeaders();
  };
  const headers = { ...backend.add({ onRequest }), ...REQUEST_HEADERS, ...login };
  const client = httpRequest(url + path, { method, headers, agent: false }).on('error', () => undefined);
  const responding = new Promise<IncomingMessage>((resolve) => client.once('response', resolve));
  if (method.startsWith('P')) for (const bytes of script.upload) client.write(backend.content(bytes, true));
  client.end();
  try {
    const [response, request] = await Promise.race([once(arrivals, 'request'), responding.then(() => [])]);
    if (response === undefined) return ['the backend got no request', (await responding).statusCode];
    if (ending === 'client aborts before the head') {
      client.destroy();
      await once(response, 'close');
      return [request];
    }
    const incoming = await responding;
    const source = responses[Number(incoming.headers['x-response'])]!;
    const names = ['content-type', ...Object.keys(RESPONSE_HEADERS)];
    if (method === 'HEAD' && script.status !== 204) names.push('content-length');
    const body = ending === 'at once' ? summarize(await buffer(incoming)) : playBody(script, chunks, source, incoming);
    return [request, incoming.statusCode, names.map((name) => incoming.headers[name]), await body];
  } finally {
    client.destroy();
  }
}

function writeHead({ status, type, framing, chunks }: Script, response: ServerResponse): ServerResponse {
  const bytes = chunks.reduce((sum, one) => sum + one, 0);
  if (type !== '') response.setHeader('content-type', type);
  if (framing === 'length' && status !== 204) response.setHeader('content-length', bytes);
  if (framing === 'close') response.setHeader('connection', 'close').removeHeader('transfer-encoding');
  return response.writeHead(status, RESPONSE_HEADERS);
}

async function playBody(
  { ending }: Script,
  chunks: readonly Buffer[],
  response: ServerResponse,
  incoming: IncomingMessage,
): Promise<unknown> {
  const received: Buffer[] = [];
  let missingBytes = 0;
  incoming.on('error', () => undefined);
  incoming.on('data', (chunk: Buffer) => {
    received.push(chunk);
    missingBytes -= chunk.length;
  });
  const closed = Promise.all([once(response, 'close'), new Promise((resolve) => incoming.once('close', resolve))]);
  for (const chunk of chunks) {
    missingBytes += chunk.length;
    response.write(chunk);
    while (missingBytes > 0) await once(incoming, 'data');
  }
  if (ending === 'backend ends') response.end('last words');
  else if (ending === 'backend aborts') response.write('last words', () => response.destroy());
  else incoming.destroy();
  await closed;
  return [summarize(Buffer.concat(received)), ending !== 'client aborts' && incoming.complete];
}
