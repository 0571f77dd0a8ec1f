import type { Session } from '#actors/pocket/persistence/protocol.ts';
import { RelaySource } from '#actors/pocket/persistence/testing/relay-source.ts';
import type { Schedule } from '#chain/activation/activation.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import type { Actor } from '#chain/state/actor.ts';
import { type Service, serviceKey } from '#chain/state/relays/service.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { TestChain } from './chain.ts';
import type { TestKey } from './fixtures.ts';
import { type Served, serve } from './relays.ts';
import { APP, serviceGenesis } from './service-network.ts';

/** A chain with the relay state of persistence. It takes messages, and signs them itself. */
export class MessageChain extends TestChain {
  readonly source: RelaySource;

  constructor(genesis: string, schedule?: Schedule) {
    const source = new RelaySource(genesis, schedule?.relaysFrom);
    super(genesis, source, schedule);
    this.source = source;
  }

  /** Puts messages into one block and returns their result codes. */
  do(...messages: Message[]): number[] {
    return this.next({ transactions: messages.map((message) => this.signed(message)) }).map(({ code }) => code);
  }

  /** APP's session at a height; 0 means the next block. */
  session(height = 0n): Session {
    const tip = { height: this.height, hash: this.hashOf(this.height) };
    return this.source.session({ application: APP.address, service: '0001', height }, tip);
  }

  /** Relays that count in the session of the next block. */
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

/** The network of service-network.ts in memory, at the latest protocol version unless `rest` names another. */
export class ServiceChain extends MessageChain {
  constructor(params: Record<string, string> = {}, rest: object = {}) {
    super(serviceGenesis(params, { protocol_version: LATEST_VERSION, ...rest }));
  }
}

/** The same network under the rules of fees, cards and difficulty that version 4 replaces. */
export class Version2Chain extends ServiceChain {
  constructor(params: Record<string, string> = {}, rest: object = {}) {
    super(params, { protocol_version: 2, ...rest });
  }
}
