import { createServer, type Server } from 'node:http';
import { addressOf } from '../../../actors/pocket/chain/encoding/address.ts';
import { fromHex, toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { RELAY_PARAMS } from '../../../actors/pocket/chain/state/params.ts';
import { transactionHash } from '../../../actors/pocket/chain/transactions/transaction.ts';
import { closeHttp, listenHttp } from '../../../runtime/http/listen.ts';
import { publicKeyOf } from '../../../wasm/ed25519/ed25519.ts';
import { sha3_256 } from '../../../wasm/hash/hash.ts';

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

/** Sessions of ten blocks, with one block of grace. */
const PARAMS: ReadonlyMap<string, string> = new Map([
  ...RELAY_PARAMS,
  ...Object.entries({ blocks_per_session: '10', session_grace: '1', claim_window_open_offset: '1' }),
  ['claim_window_close_offset', '4'],
]);

/**
 * A stub of the node API for servicers and gateways. The test sets the height, and so can check any moment of a
 * session. test/node/relays.test.ts runs them with a real chain.
 */
export class StandInNode {
  height = 25;
  /** The age of the latest block. */
  ageMs = 0;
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
  /** The prices and target that sessions report, by service ID. Other services have none, as in protocol version 1. */
  readonly services = new Map<string, object>();
  /** The number of requests for each path. */
  readonly queries = new Map<string, number>();
  readonly application = testKey(201);
  readonly delegate = testKey(202);
  readonly #servicers: { readonly key: TestKey; readonly url: string }[] = [];
  readonly #server: Server;
  url = '';

  private constructor() {
    this.#server = createServer((request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk) => chunks.push(chunk));
      request.on('end', () => {
        const answer = this.#answer(request.url ?? '', Buffer.concat(chunks).toString());
        response.writeHead('error' in answer ? 404 : 200, { 'content-type': 'application/json' });
        response.end(JSON.stringify(answer));
      });
    });
  }

  static async start(): Promise<StandInNode> {
    const node = new StandInNode();
    node.url = await listenHttp(node.#server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
    return node;
  }

  stake_servicer(key: TestKey, url: string): void {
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

  #answer(path: string, body: string): object {
    this.queries.set(path, (this.queries.get(path) ?? 0) + 1);
    if (path === '/v1/query/validators') {
      return { validators: this.validatorUrls.map((serviceUrl) => ({ service_url: serviceUrl })), total_pages: 1 };
    }
    if (path === '/v1/query/apps') return { apps: [{ address: toHex(this.application.address) }], total_pages: 1 };
    if (path === '/v1/query/app') {
      const isStaked = JSON.parse(body).address === toHex(this.application.address);
      return isStaked
        ? { chains: ['0021'], gateways: [toHex(this.delegate.address)] }
        : { error: true, code: 'ACTOR_NOT_FOUND', message: 'no' };
    }
    if (path === '/v1/health') {
      return { height: this.height, block_time: new Date(Date.now() - this.ageMs).toISOString() };
    }
    if (path === '/v1/query/all_chain_params') {
      return [...this.params].map(([parameterName, parameterValue]) => ({
        parameter_name: parameterName,
        parameter_value: parameterValue,
      }));
    }
    if (path === '/v1/query/sessions') {
      const next = this.height + 1 - ((this.height + 1) % 10);
      return {
        sessions: [next - 20, next - 10, next].flatMap((start) =>
          start < 0 ? [] : { session_height: start, params: {} },
        ),
      };
    }
    if (path === '/v1/client/get_session') return this.#session(JSON.parse(body));
    return this.#chainAnswer(path, body) ?? { error: true, code: 'ROUTE_NOT_FOUND', message: path };
  }

  /** The routes that a miner uses. */
  #chainAnswer(path: string, body: string): object | undefined {
    if (path === '/v1/query/balance') return { balance: 1_000_000_000 };
    if (path === '/v1/query/claims') return { claims: [], total_pages: 1 };
    if (path === '/v1/query/servicer') return { staked_amount: this.stake };
    if (path === '/v1/query/block') return { block: { block_header: { network_id: 'test' } } };
    if (path.startsWith('/v1/query/tx_hashes')) return [{ block_hash: toHex(new Uint8Array(32)) }];
    if (path === '/v1/query/tx') {
      const { hash } = JSON.parse(body) as { hash: string };
      return this.committed.has(hash)
        ? { hash, height: CLAIM_HEIGHT }
        : { error: true, code: 'TX_NOT_FOUND', message: hash };
    }
    if (path !== '/v1/client/broadcast_tx_sync') return undefined;
    const { raw_hex_bytes } = JSON.parse(body) as { raw_hex_bytes: string };
    this.submitted.push(toHex(transactionHash(fromHex(raw_hex_bytes))));
    return { code: 0, message: '' };
  }

  #session({ app_address, chain, session_height }: { app_address: string; chain: string; session_height: number }) {
    const height = session_height === 0 ? this.height + 1 : session_height;
    const start = height - (height % 10);
    if (app_address !== toHex(this.application.address) || this.unstakedServices.test(chain)) {
      return { error: true, code: 'SESSION_APPLICATION_UNKNOWN', message: 'no' };
    }
    const actor = ({ publicKey, address }: TestKey, serviceUrl: string) => ({
      address: toHex(address),
      public_key: toHex(publicKey),
      chains: ['0021'],
      service_url: serviceUrl,
      staked_amount: this.stake,
      output_addr: toHex(address),
    });
    return {
      session_id: toHex(this.sessionId(start, chain)),
      session_height: start,
      num_session_blocks: 10,
      session_number: start / 10,
      chain,
      geozone: '',
      application: { ...actor(this.application, ''), gateways: [toHex(this.delegate.address)] },
      servicers: this.#servicers.map(({ key, url }) => actor(key, url)),
      fishermen: [],
      service: this.services.get(chain),
    };
  }
}
