import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { addressOf } from '#chain/encoding/address.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { RELAY_PARAMS } from '#chain/state/params.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import { listenLocally } from '../http.ts';

export interface TestKey {
  readonly seed: Uint8Array;
  readonly publicKey: Uint8Array;
  readonly address: Uint8Array;
}

export function testKey(number: number): TestKey {
  const seed = new Uint8Array(32).fill(number);
  const publicKey = publicKeyOf(seed);
  return { seed, publicKey, address: addressOf(publicKey) };
}

/** The height of every committed transaction: the first that accepts claims for the session of height 20. */
const CLAIM_HEIGHT = 31;

const PAGE = { page: 1, total_pages: 1 };
const HASH = toHex(new Uint8Array(32));

/** Sessions of ten blocks, with one block of grace. */
const PARAMS: ReadonlyMap<string, string> = new Map([
  ...RELAY_PARAMS,
  ...Object.entries({ blocks_per_session: '10', session_grace: '1', claim_window_open_offset: '1' }),
  ['claim_window_close_offset', '4'],
]);

/**
 * The routes that the relay roles and the IBC relayer use, at a height that the test sets. The scenario
 * `relays` uses a real chain.
 */
export class StandInNode {
  height = 25;
  /** The age of the latest block. */
  ageMs = 0;
  /** Replaces the latest block in the health report, which a node caches. */
  cachedTip: { height: number; block_time: string } | undefined;
  stake = '1500000000000';
  /** Governance parameters. */
  params = PARAMS;
  /** The hex hashes of submitted transactions, in order. */
  readonly submitted: string[] = [];
  /** The hashes of committed transactions. Their claims count as settled, so none is in the state. */
  readonly committed = new Set<string>();
  /** Service URLs of the validators. They decide whether the network counts as public. */
  validatorUrls = ['127.0.0.1:42069'];
  /** Matches the services that the application is not staked for. */
  readonly unstakedServices = /^x/;
  /** The prices and target that sessions report, by service ID. In others, a call costs one unit. */
  readonly services = new Map<string, object>();
  /** Hex values of the IBC state, by key. */
  readonly ibcState = new Map<string, string>();
  /** The number of requests for each path. */
  readonly queries = new Map<string, number>();
  readonly application = testKey(201);
  readonly delegate = testKey(202);
  readonly #servicers: { readonly key: TestKey; readonly url: string }[] = [];
  readonly #server = createServer((request, response) => {
    const respond = (body: string): void => {
      const answer = this.#answer(request.url ?? '', body);
      response.writeHead('isFailure' in answer ? 404 : 200, { 'content-type': 'application/json' });
      response.end(JSON.stringify(answer));
    };
    text(request).then(respond, () => response.destroy());
  });
  url = '';

  static async start(): Promise<StandInNode> {
    const node = new StandInNode();
    node.url = await listenLocally(node.#server);
    return node;
  }

  stakeServicer(key: TestKey, url: string): void {
    this.#servicers.push({ key, url });
  }

  unstakeServicer(key: TestKey): void {
    const index = this.#servicers.findIndex((one) => one.key === key);
    this.#servicers.splice(index, 1);
  }

  stop(): Promise<void> {
    return closeHttp(this.#server);
  }

  /** The ID of the session that starts at this height. */
  sessionId(start: number, service = '0021'): Uint8Array {
    return sha3_256(Buffer.from(`${start} ${service}`));
  }

  #answer(target: string, body: string): object {
    const { pathname: path, searchParams } = new URL(target, this.url);
    const request = body === '' ? Object.fromEntries(searchParams) : JSON.parse(body);
    this.queries.set(path, (this.queries.get(path) ?? 0) + 1);
    if (request.height > this.height) return failure('BLOCK_NOT_FOUND');
    if (path === '/v1/query/height') return { height: this.height };
    if (path === '/v1/query/validators') {
      const validators = this.validatorUrls.map((url) => this.#actor(this.delegate, url, 'validator'));
      return { validators, total_validators: validators.length, ...PAGE };
    }
    if (path === '/v1/query/apps') return { apps: [this.#stakedApplication()], total_apps: 1, ...PAGE };
    if (path === '/v1/query/app') {
      const application = this.#stakedApplication();
      return request.address === application.address ? application : failure('ACTOR_NOT_FOUND');
    }
    if (path === '/v1/health') {
      const tip = { height: this.height, block_time: new Date(Date.now() - this.ageMs).toISOString() };
      const state = { live: true, ready: true, degraded: false, syncing: false, sync_state: 'synced' };
      return { ...tip, ...this.cachedTip, ...state, reasons: [], peers: 0, network_id: 'test', address_prefix: 'poto' };
    }
    if (path === '/v1/query/all_chain_params') {
      return [...this.params].map(([name, value]) => ({ parameter_name: name, parameter_value: value }));
    }
    if (path === '/v1/query/sessions') {
      const next = this.height + 1 - ((this.height + 1) % 10);
      const sessions = [next - 20, next - 10, next]
        .filter((start) => start >= 0)
        .map((start) => ({ session_height: start, session_number: start / 10, num_session_blocks: 10, params: {} }));
      return { height: this.height, sessions };
    }
    if (path === '/v1/client/get_session') return this.#session(request);
    if (path === '/v1/client/get_fisherman_sessions') {
      const start = request.session_height - (request.session_height % 10);
      const sessions = [{ application: toHex(this.application.address), service: '0021' }];
      return { session_height: start, num_session_blocks: 10, sessions, total_sessions: 1, ...PAGE };
    }
    if (path === '/v1/query/account')
      return { address: request.address, coins: [{ amount: '1000000000', denom: 'upokt' }] };
    if (path === '/v1/query/claims') return { claims: [], total_claims: 0, ...PAGE };
    if (path === '/v1/query/report_cards') return { report_cards: [], total_report_cards: 0, ...PAGE };
    if (path === '/v1/query/servicer') return this.#actor(this.delegate, '', 'servicer');
    if (path === '/v1/query/blocks') {
      const tip = { height: this.height, hash: HASH, timestamp_ms: Date.now() - this.ageMs };
      const blocks = [{ ...tip, proposer: '', transactions: 0, size_bytes: 0, round: 0, signers: [], missed: null }];
      return { blocks, total_blocks: this.height + 1, ...PAGE };
    }
    if (path === '/v1/query/tx_hashes') return this.#blocks(Number(request.from), Number(request.to));
    if (path === '/v1/query/tx')
      return this.committed.has(request.hash)
        ? receiptOf(request.hash)
        : { ...failure('TX_NOT_FOUND'), searched: { from: 1, to: this.height } };
    if (path === '/v1/ibc/state') {
      return { height: this.height, entries: [...this.ibcState].map(([key, value]) => ({ key, value, height: 1 })) };
    }
    if (path !== '/v1/client/broadcast_tx_sync') return failure('ROUTE_NOT_FOUND');
    const hash = toHex(transactionHash(fromHex(request.raw_hex_bytes)));
    this.submitted.push(hash);
    return { code: 0, hash, message: '' };
  }

  #blocks(from: number, to: number): object[] {
    return Array.from({ length: Math.min(to, this.height) - from + 1 }, (_, i) => {
      const hashes = from + i === CLAIM_HEIGHT ? [...this.committed] : [];
      return { height: from + i, block_hash: HASH, state_hash: HASH, timestamp_ms: 0, hashes };
    });
  }

  #session({ app_address, chain, session_height }: { app_address: string; chain: string; session_height?: number }) {
    const height = session_height ?? this.height + 1;
    const start = height - (height % 10);
    if (start > this.height + 1) return failure('SESSION_UNKNOWN');
    if (app_address !== toHex(this.application.address) || this.unstakedServices.test(chain)) {
      return failure('SESSION_APPLICATION_UNKNOWN');
    }
    return {
      session_id: toHex(this.sessionId(start, chain)),
      session_height: start,
      num_session_blocks: 10,
      session_number: start / 10,
      chain,
      geozone: '',
      application: this.#stakedApplication(),
      servicers: this.#servicers.map(({ key, url }) => this.#actor(key, url, 'servicer')),
      fishermen: [],
      service: { compute_units: 1, methods: [], target: '', probability: 1, ...this.services.get(chain) },
    };
  }

  #stakedApplication() {
    return { ...this.#actor(this.application, '', 'application'), gateways: [toHex(this.delegate.address)] };
  }

  #actor({ publicKey, address }: TestKey, url: string, type: string) {
    const keys = { address: toHex(address), public_key: toHex(publicKey), output_addr: toHex(address) };
    const status = { paused_height: -1, unstaking_height: -1, missed_blocks: 0, punished_height: 0 };
    return { ...keys, ...status, actor_type: type, chains: ['0021'], service_url: url, staked_amount: this.stake };
  }
}

function failure(code: string): object {
  return { isFailure: true, code, message: 'no' };
}

function receiptOf(hash: string): object {
  const fee = { amount: '0', denom: 'upokt' };
  const signature = { public_key: '', signature: '' };
  const txMsg = { fee, signature, message: {}, nonce: '', network_id: 'test', valid_until_height: CLAIM_HEIGHT };
  const position = { height: CLAIM_HEIGHT, index: 0 };
  const result = { result_code: 0, timestamp_ms: 0, error: '', signer_addr: '', recipient_addr: '', message_type: '' };
  return { ...position, ...result, tx: { hash, ...position, txMsg } };
}
