import assert from 'node:assert/strict';
import { ALL_ROUTES } from '#actors/pocket/rpc/testing/check-response.ts';
import { sendOf, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { listValidators } from '#api/routes/actors.ts';
import { getBlock } from '#api/routes/blocks.ts';
import { getRetention } from '#api/routes/node.ts';
import type { ResponseOf, Route } from '#api/routes/route.ts';
import { listTxs } from '#api/routes/transactions/transactions.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { signedBytes, signTransaction } from '#chain/transactions/transaction.ts';
import { holderAddress } from '../networks/large-genesis.ts';

/** Requests for every route of the table, to compare their costs on chains of `enlargeGenesis`. None changes the chain. */

export interface RouteSample {
  /** The path and the variant. It is the same on every chain. */
  readonly name: string;
  readonly path: string;
  readonly request: object;
  /** Gives the HTTP status. It fails unless the node answers, or says that it has no such record. */
  send(): Promise<number>;
}

/** The requests of one route, by the name of their variant. */
type Variants = Readonly<Record<string, object>>;
type Chain = Awaited<ReturnType<typeof readChain>>;

export const HOLDER = holderAddress(7);
const NOBODY = 'e'.repeat(40);
const UNKNOWN_HASH = 'e'.repeat(64);
const UNFUNDED = testKey(201);
/** A valid report would slash a validator, so this sample is a malformed one. */
const EVIDENCE_PATH = '/v1/ibc/evidence';
const ABSENT_STATUSES = [404, 410];

interface SampleOptions {
  /** The past height to read. By default it is a recent one. */
  readonly past?: number;
  /** One more request for some routes, by their path below `/v1/`. */
  readonly finds?: Readonly<Record<string, object>>;
}

/** Fails if a route has no sample. The node needs at least two blocks. */
export async function routeSamples(
  url: string,
  { finds = {}, ...heights }: SampleOptions = {},
): Promise<RouteSample[]> {
  const chain = { ...(await readChain(url)), ...heights };
  const requests = {
    ...stateRequests(chain),
    ...historyRequests(chain),
    ...proofRequests(chain),
    ...otherRequests(chain),
  };
  return [...ALL_ROUTES.values()].flatMap((route) => {
    const { path } = route;
    const key = path.replace('/v1/', '');
    const common = route.request === undefined ? { '': {} } : requests[key];
    assert.ok(common !== undefined, `${path} has no sample request`);
    const variants = { ...common, ...(finds[key] && { found: finds[key] }) };
    return Object.entries({ ...variants, ...atPastHeight(route, variants, chain.past) }).map(([variant, request]) => ({
      name: `${path} ${variant}`.trim(),
      path,
      request,
      send: () => send(url, route, request),
    }));
  });
}

function atPastHeight({ request }: Route, variants: Variants, height: number): Variants {
  if (!('height' in ((request as { shape?: object } | undefined)?.shape ?? {}))) return {};
  // A hash names its block.
  const ofAnyHeight = Object.entries(variants).filter(([, fields]) => !('hash' in fields));
  return Object.fromEntries(
    ofAnyHeight.map(([name, fields]) => [`${name} at a past height`.trim(), { ...fields, height }]),
  );
}

async function readChain(url: string) {
  const read = async <R extends Route>(route: R): Promise<ResponseOf<R>> => (await fetchRoute(url, route, {})).json();
  const { latest, blocks_from } = await read(getRetention);
  const { block_header } = (await read(getBlock)).block;
  const { validators } = await read(listValidators);
  const [transaction] = (await read(listTxs)).txs;
  return {
    latest,
    past: Math.max(1, blocks_from, latest - 2),
    networkId: block_header.network_id,
    blockHash: block_header.block_hash,
    timeMs: Date.parse(block_header.timestamp),
    validator: validators.sort((a, b) => b.delegators! - a.delegators!)[0]!.address,
    txHash: transaction?.tx.hash ?? UNKNOWN_HASH,
    signer: transaction?.signer_addr ?? HOLDER,
  };
}

/** The same variants for several routes. */
function each(area: string, names: string, variants: Variants): Record<string, Variants> {
  return Object.fromEntries(names.split(' ').map((name) => [`${area}/${name}`, variants]));
}

function stateRequests({ validator }: Chain): Record<string, Variants> {
  return {
    ...each('query', 'supply epoch supported_chains governance services', { '': {} }),
    ...each('query', 'account balance holding token_balances', {
      '': { address: HOLDER },
      absent: { address: NOBODY },
    }),
    ...each('query', 'address app servicer fisherman validator gateway group', { '': { address: validator } }),
    ...each('query', 'apps servicers fishermen validators gateways', { '': {}, ascending: { sort: 'asc' } }),
    ...each('query', 'param param_history', { '': { param_name: 'message_send_fee' } }),
    'query/recipient': { '': { text: HOLDER }, absent: { text: NOBODY } },
    'query/account_balances': { '': { addresses: [HOLDER, NOBODY, validator] } },
    'query/delegations': {
      'of a delegator': { delegator: HOLDER },
      'of both': { delegator: HOLDER, validator },
      'to a validator': { validator },
      'to nobody': { validator: NOBODY },
      'deep page': { validator, cursor: 'c'.repeat(40) + validator },
    },
    'query/referendum': { '': { id: 1 } },
    'query/referendum_votes': { '': { id: 1 } },
    'query/referenda': { '': {}, open: { status: 'open' }, rejected: { status: 'rejected' } },
    'query/groups': { '': {}, 'of a member': { member: HOLDER } },
    'query/group_summaries': { '': {}, 'with proposals': { has_proposals: true, cursor: HOLDER } },
    'query/proposal': { '': { group: NOBODY, id: 1 } },
    'query/proposals': { '': { group: NOBODY } },
    'query/service': { '': { id: '0001' } },
    'query/report_cards': { '': {}, 'of a servicer': { servicer: NOBODY } },
    'query/reports': { '': {}, 'of a servicer': { servicer: NOBODY }, 'of a fisherman': { fisherman: NOBODY } },
    'query/claims': { '': {}, 'of servicers': { servicers: [NOBODY] }, 'of an application': { application: NOBODY } },
  };
}

function historyRequests({ latest, past, blockHash, timeMs, txHash, signer }: Chain): Record<string, Variants> {
  const oldestFirst = { sort: 'asc', allow_pruned: true };
  return {
    'query/unconfirmed_txs': { '': {} },
    'query/txs': { '': {}, 'with effects': { with_effects: true } },
    ...each('query', 'account_txs balances', {
      '': { address: signer },
      'of a holder': { address: HOLDER },
      'with a cursor': { address: signer, cursor: `${latest}-0` },
    }),
    ...each('query', 'blocks block_txs', { '': {}, ascending: { sort: 'asc' } }),
    'query/block': { '': {}, 'by hash': { hash: blockHash } },
    'query/tx': {
      '': { hash: txHash },
      absent: { hash: UNKNOWN_HASH },
      'with effects': { hash: txHash, with_effects: true },
    },
    'query/search': {
      '': { prefix: txHash.slice(0, 8), suffix: txHash.slice(-6) },
      'of a block': { prefix: blockHash },
    },
    'query/tx_hashes': { '': { from: past, to: latest } },
    'query/activity': { '': {}, 'of a month': { minutes: 43_200 } },
    'query/balance_changes': {
      '': {},
      ascending: oldestFirst,
      'of a signer': { address: signer, direction: 'out' },
      'of a holder': { ...oldestFirst, address: HOLDER },
      'opening balances': { ...oldestFirst, reason: 'opening_balance' },
      folded: { fold_rewards: true },
      'folded, of a holder': { address: HOLDER, fold_rewards: true, with_balances: true },
      'by type and time': { type: 'MessageSend', to_time_ms: timeMs },
      'by counterparty': { address: signer, counterparty: HOLDER },
    },
    subscribe: { '': { events: 'block,transaction,balance_change,validators', from: past } },
  };
}

function proofRequests({ validator }: Chain): Record<string, Variants> {
  const claim = { servicer: NOBODY, application: NOBODY, service: '0001', session_height: 1 };
  return {
    ...each('proof', 'account delegator', { '': { address: HOLDER }, absent: { address: NOBODY } }),
    ...each('proof', 'bond profile group', { '': { address: validator } }),
    ...each('proof', 'epoch validator_changes', { '': {} }),
    'proof/actor': { '': { actor_type: 'validator', address: validator } },
    'proof/claim': { '': claim },
    'proof/report': { '': { ...claim, fisherman: NOBODY } },
    'proof/report_cards': { '': { servicer: NOBODY } },
    'proof/service': { '': { id: '0001' } },
    'proof/proposal': { '': { group: NOBODY, id: 1 } },
    'proof/referendum': { '': { id: 1 }, index: {} },
    'proof/session': { '': { session_height: 1 } },
    'proof/param': { '': { param_name: 'message_send_fee' } },
  };
}

function otherRequests({ latest, networkId }: Chain): Record<string, Variants> {
  const terms = { nonce: '1', networkId, validUntilHeight: BigInt(latest + 20) };
  const transferFrom = (address: Uint8Array) => ({ ...terms, message: sendOf({ address }, fromHex(NOBODY)) });
  const refused = toHex(signTransaction(transferFrom(UNFUNDED.address), UNFUNDED.seed).bytes);
  return {
    ...each('client', 'broadcast_tx_sync broadcast_tx_commit', { '': { raw_hex_bytes: refused } }),
    'client/broadcast_txs_sync': { '': { raw_hex_bytes: [refused] } },
    'client/dry_run': { '': { sign_bytes: toHex(signedBytes(transferFrom(fromHex(HOLDER)))) } },
    'client/get_session': { '': { app_address: NOBODY, chain: '0001' } },
    'client/get_fisherman_sessions': { '': { address: NOBODY } },
    ...each('ibc', 'checkpoint summary rate_limits', { '': {} }),
    'ibc/state': { '': {}, 'of balances': { tree: 'token', prefix: 'balance/' } },
    'ibc/transfer': {
      '': { channel_id: 'channel-0', sequence: '1' },
      incoming: { channel_id: 'channel-0', sequence: '1', direction: 'in' },
    },
    'ibc/transfers': { '': {}, 'of a holder': { address: HOLDER, cursor: `${latest}-0` } },
    'query/voucher_changes': { '': { address: HOLDER }, 'with a cursor': { address: HOLDER, cursor: `${latest}-0` } },
    'ibc/validators': { '': { height: latest } },
    'ibc/proofs': { '': { keys: ['connections/connection-0'] } },
    'ibc/evidence': { '': { signed_header: '00' } },
    'node/broadcasts': { '': {} },
    'node/crashes/:name': { '': { name: 'none' } },
  };
}

export function fetchRoute(url: string, { method, path }: Route, request: object): Promise<Response> {
  if (method === 'POST')
    return fetch(url + path, {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(request),
    });
  const { name = '', ...fields } = request as Record<string, string>;
  const query = String(new URLSearchParams(fields));
  return fetch(url + path.replace(':name', name) + (query && `?${query}`));
}

async function send(url: string, route: Route, request: object): Promise<number> {
  const response = await fetchRoute(url, route, request);
  const { ok, status } = response;
  const text = await (ok && route.contentType !== undefined ? readStart(response) : response.text());
  const isExpected = ok || ABSENT_STATUSES.includes(status) || (route.path === EVIDENCE_PATH && status === 400);
  assert.ok(isExpected, `${route.path} ${JSON.stringify(request)}: ${status} ${text}`);
  return status;
}

/** A subscription never ends, and the state file is as long as the state. This reads one block or one chunk. */
export async function readStart({ body, headers }: Response): Promise<string> {
  const isSubscription = headers.get('content-type')!.startsWith('text/event-stream');
  let text = '';
  for await (const chunk of body!) {
    text += Buffer.from(chunk).toString();
    if (!isSubscription || text.includes('"event":"block"')) break;
  }
  return text;
}
