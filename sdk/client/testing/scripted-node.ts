import { atHeight, type Scripted, scriptedTransport } from '#api/client/testing/scripted-transport.ts';
import { broadcastTxCommit } from '#api/routes/transactions/broadcast.ts';
import { addressToBech32 } from '../address.ts';
import { Client } from '../client.ts';
import { signerFromKey } from '../signer.ts';
import { send } from '../transactions/messages.ts';
import { signReviewed } from '../transactions/sign.ts';

export const signer = signerFromKey('01'.repeat(32));
export const message = send({ from: signer.address, to: addressToBech32('02'.repeat(20)), amount: 1n });
export const signUntil = (validUntilHeight: bigint) =>
  signReviewed({ message, nonce: 'n', networkId: 'test', validUntilHeight }, signer);

/** JSON, or an error if it has a string `code`. `tip` is the height in the headers. Undefined drops the connection. */
export type ScriptedJson = object | undefined;

const ROUTE_NOT_FOUND = { code: 'ROUTE_NOT_FOUND', message: '' };

/** What the review of a payment reads, on a chain without validators and delegations. By the last segment of the path. */
export const REVIEW_JSON: Readonly<Record<string, object>> = {
  validators: { validators: [], total_validators: 0, page: 1, total_pages: 0 },
  delegations: { height: 7, delegations: [] },
};

/** A scripted node that serves the review by itself, and has these parameters. */
export function payingNode(respond: Parameters<typeof scriptedNode>[0], params: Record<string, string> = {}): Client {
  const list = Object.entries(params).map(([parameter_name, parameter_value]) => ({ parameter_name, parameter_value }));
  const reads: Record<string, object> = { ...REVIEW_JSON, all_chain_params: list };
  return scriptedNode((path, body) => reads[path.split('/').at(-1)!] ?? respond(path, body));
}

/** A client whose transport gives scripted responses, as a proxy without the route that waits for commits. */
export function scriptedNode(respond: (path: string, body: Record<string, unknown>) => ScriptedJson): Client {
  const transport = scriptedTransport(({ url, body }): Scripted => {
    if (url.pathname === broadcastTxCommit.path) return { status: 404, json: ROUTE_NOT_FOUND };
    const json = respond(url.pathname, body ?? Object.fromEntries(url.searchParams));
    const { code, status = 404, tip } = Object(json);
    return json && { ...(tip !== undefined && atHeight(tip)), json, status: typeof code === 'string' ? status : 200 };
  });
  return new Client('http://127.0.0.1', { retries: 1, transport });
}

/** A response of /v1/health. */
export function healthJson(fields: object = {}): object {
  const state = { live: true, ready: true, degraded: false, syncing: false, sync_state: 'synced' };
  const network = { network_id: 'test', address_prefix: 'poto' };
  return { ...state, ...network, block_time: '', reasons: [], height: 7, peers: 1, ...fields };
}

/** A response of /v1/query/tx. */
export function transactionJson(height: number, resultCode = 0, hash = 'ef'): object {
  const txMsg = {
    fee: { amount: '10000', denom: 'upokt' },
    message: { to_addr: 'cd', amount: String(2n ** 100n) },
    nonce: 'n',
    signature: { public_key: '', signature: '' },
    network_id: 'test',
    valid_until_height: 100,
  };
  const parties = { signer_addr: 'ab', recipient_addr: 'cd', message_type: 'utility.MessageSend' };
  return {
    height,
    index: 0,
    timestamp_ms: 0,
    result_code: resultCode,
    error: '',
    ...parties,
    ...(resultCode === 0 && { payments: [{ from: 'ab', to: 'cd', amount: txMsg.message.amount, denom: 'upokt' }] }),
    tx: { hash, height, index: 0, txMsg },
  };
}

/** The error of /v1/query/tx from a node that has searched these heights. */
export function notFoundJson(from: number, to: number): object {
  return { code: 'TX_NOT_FOUND', message: '', searched: { from, to } };
}
