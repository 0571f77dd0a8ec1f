import { toHex } from '../../chain/encoding/hex.ts';
import { LATEST_VERSION } from '../../chain/governance/versions.ts';
import type { Actor } from '../../chain/state/actor.ts';
import { type Service, serviceKey } from '../../chain/state/service.ts';
import { type Message, signerOf } from '../../chain/transactions/messages.ts';
import type { Session } from '../../persistence/protocol.ts';
import { RelaySource } from '../../persistence/testing/relay-source.ts';
import type { PreparedTransaction } from '../core/prepared-transaction.ts';
import { TestChain } from './chain.ts';
import { type TestKey, testKey } from './fixtures.ts';
import { type Served, serve } from './relays.ts';
import { APP, serviceGenesis } from './service-network.ts';

const KEYS = new Map(Array.from({ length: 12 }, (_, i) => testKey(i + 1)).map((key) => [key.hex, key]));

/** The network of service-network.ts in memory, at the latest protocol version unless `rest` names another. */
export class ServiceChain extends TestChain {
  readonly source: RelaySource;

  constructor(params: Record<string, string> = {}, rest: object = {}) {
    const genesis = serviceGenesis(params, { protocol_version: LATEST_VERSION, ...rest });
    const source = new RelaySource(genesis);
    super(genesis, source);
    this.source = source;
  }

  /** Signs a message for the next block, with the key that it names. */
  signed(message: Message): PreparedTransaction {
    return this.sign(message, KEYS.get(toHex(signerOf(message)!))!, this.height + 1n);
  }

  /** Puts messages into one block and returns their result codes. */
  do(...messages: Message[]): number[] {
    return this.next({ transactions: messages.map((message) => this.signed(message)) }).map(({ code }) => code);
  }

  /** Throws if the next block would be invalid with these messages. */
  check(...messages: Message[]): void {
    this.execute({ transactions: messages.map((message) => this.signed(message)) });
  }

  /** The application's session for the next block. */
  session(): Session {
    const tip = { height: this.height, hash: this.hashOf(this.height) };
    return this.source.session({ application: APP.address, service: '0001', height: 0n }, tip);
  }

  /** Relays of that session that count. */
  served(servicer: TestKey, units: readonly bigint[], gateway = APP): Served {
    const { id, height, settings } = this.session();
    const claimId = { application: APP.address, service: '0001', sessionHeight: height, sessionId: id };
    return serve({ ...claimId, target: settings.target }, { servicer, gateway }, units);
  }

  /** The seed of a session's draw. */
  proofSeed(sessionHeight: bigint): Uint8Array {
    return this.hashOf(sessionHeight + 16n);
  }

  actor(type: number, { hex }: TestKey): Actor | undefined {
    return this.source.state.actors.get(`${type}/${hex}`);
  }

  service(id: string): Service | undefined {
    return this.source.state.records.service.get(toHex(serviceKey(id)));
  }
}

/** The same network under the rules of fees, cards and difficulty that version 4 replaces. */
export class Version2Chain extends ServiceChain {
  constructor(params: Record<string, string> = {}, rest: object = {}) {
    super(params, { protocol_version: 2, ...rest });
  }
}
