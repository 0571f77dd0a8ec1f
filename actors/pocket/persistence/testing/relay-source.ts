import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { relayRulesOf } from '#chain/relays/relay-rules.ts';
import type { RecordTree, RecordTypes } from '#chain/state/records.ts';
import { genesisRecords, listedActors } from '../core/genesis/genesis-state.ts';
import { buildRelayLayer } from '../core/relays/layer.ts';
import { RelayState } from '../core/relays/relay-state.ts';
import { RelayView } from '../core/relays/relay-view.ts';
import { sizeOfActors, sizeOfRecords } from '../core/state-size.ts';
import type {
  ChangeSet,
  GroupRequest,
  GroupView,
  RelayRequest,
  RelayStateReply,
  Session,
  SessionRequest,
} from '../protocol.ts';

/** The relay state of persistence without a database, for in-memory test chains. */
export class RelaySource {
  readonly #state = new RelayState();
  readonly #rules;

  constructor(genesis: string, relaysFrom: number | null = null) {
    const parsed = parseGenesis(genesis);
    this.#rules = relayRulesOf(parsed, relaysFrom)!;
    const actors = listedActors(parsed);
    this.#state.apply(buildRelayLayer({ actors, removedActors: [], values: genesisRecords(parsed) }));
  }

  get stateBytes(): number {
    return sizeOfActors(this.state.actors.values()) + sizeOfRecords(this.state.records);
  }

  get validatorRecords() {
    const { epoch, bond } = this.#state.records;
    return { epoch: [...epoch.values()][0], bonds: [...bond.values()] };
  }

  record<T extends RecordTree>(tree: T, hexKey: string): RecordTypes[T] | undefined {
    return this.#state.records[tree].get(hexKey);
  }

  delegator(hexKey: string): Uint8Array | undefined {
    return this.#state.encodedDelegator(hexKey);
  }

  answer(request: RelayRequest, beacon: Uint8Array): RelayStateReply {
    const staked = [1, 2, 3, 5].map((type) => ({ type, count: this.#count(type) }));
    return { ...new RelayView(this.#state, []).answer(request, this.#rules), staked, beacon };
  }

  groups(request: GroupRequest): GroupView {
    return new RelayView(this.#state, []).groups(request);
  }

  /** Test chains have no headers, so the tip's hash stands for its beacon. */
  session(request: SessionRequest, { height, hash }: { height: bigint; hash: Uint8Array }): Session {
    return new RelayView(this.#state, []).session(request, this.#rules, { height, beacon: hash });
  }

  apply(changes: ChangeSet): void {
    this.#state.apply(buildRelayLayer(changes));
  }

  get state(): RelayState {
    return this.#state;
  }

  #count(type: number): number {
    return [...this.#state.actors.values()].filter((actor) => actor.type === type).length;
  }
}
