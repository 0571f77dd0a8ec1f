import type { TransportRequest } from '../../../actors/pocket/api/client/transport.ts';
import { Client } from '../client.ts';

/** A JSON response, an error if it has a string `code`, or the parts of a raw response. Undefined drops the connection. */
export type Scripted = object | string[] | undefined;

/** A client whose transport gives scripted responses. */
export function scriptedNode(
  respond: (path: string, body: Record<string, unknown>, request: TransportRequest) => Scripted,
): Client {
  return new Client('http://127.0.0.1', {
    retries: 1,
    async transport(request) {
      const answer = respond(new URL(request.url).pathname, JSON.parse(String(request.body)), request);
      if (answer === undefined) throw new Error('socket hang up');
      const isRaw = Array.isArray(answer) && typeof answer[0] === 'string';
      const { code, status = 404 } = answer as { code?: unknown; status?: number };
      const parts: string[] = isRaw ? answer : [JSON.stringify(answer)];
      return { status: typeof code === 'string' ? status : 200, body: parts.map((part) => Buffer.from(part)) };
    },
  });
}

/** A response of /v1/query/tx. */
export function transactionJson(height: number, resultCode = 0): object {
  const txMsg = { fee: { amount: '10000' }, message: { to_addr: 'cd', amount: String(2n ** 100n) }, nonce: 'n' };
  const parties = { signer_addr: 'ab', recipient_addr: 'cd', message_type: 'utility.MessageSend' };
  return { height, index: 0, result_code: resultCode, error: '', ...parties, tx: { hash: 'ef', txMsg } };
}
