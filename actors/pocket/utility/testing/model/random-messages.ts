import { toHex } from '#chain/encoding/hex.ts';
import { encodeTarget } from '#chain/pricing/relay-mining.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_GATEWAY, ACTOR_SERVICER, ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { actorOptions } from '#chain/state/actor-options.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { buildReport, buildReportProof } from '#chain/transactions/report-proof.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import type { Random } from '#runtime/random.ts';
import { doubleSign } from '../chain.ts';
import type { TestKey } from '../fixtures.ts';
import { claimOf, serve } from '../relays.ts';
import { idOfSession, seated } from './plain-relays.ts';
import { numberIn, type PlainActor, type PlainSession, type PlainState, windowsOf } from './plain-state.ts';

export const SERVICES = ['0001', '0002'];
const AMOUNTS = [999_999n, 1_000_000n, 3_000_000n, 9_000_000n];
const TYPES = [ACTOR_APP, ACTOR_APP, ACTOR_SERVICER, ACTOR_SERVICER, ACTOR_FISHERMAN, ACTOR_VALIDATOR, ACTOR_GATEWAY];

/** Values for parameters. Some are out of range, and some conflict with others. */
const VALUES: Readonly<Record<string, readonly number[]>> = {
  blocks_per_session: [3, 4, 5],
  claim_window_open_offset: [0, 1],
  claim_window_close_offset: [1, 2, 3],
  proof_window_close_offset: [1, 2, 3],
  servicers_per_session: [1, 2, 3],
  fisherman_per_session: [0, 1, 2],
  compute_units_to_tokens_multiplier: [0, 42_000_000, 50_000_000],
  proof_request_probability_ppm: [100_000, 400_000, 1_000_000],
  proof_missing_penalty: [100_000, 200_000, 2_000_000],
  claims_per_block: [1, 3, 600],
  reports_per_block: [1, 200],
  target_num_relays: [0, 1_000, 5_000, 1_000_000],
  app_unstaking_blocks: [11, 14, 20],
  servicer_unstaking_blocks: [11, 14, 20],
  fisherman_unstaking_blocks: [8, 20],
  servicer_minimum_stake: [1_000_000, 3_000_000],
  servicer_max_chains: [1, 15],
  app_max_gateways: [0, 1, 2],
  proposer_percentage_of_fees: [0, 55, 101],
  message_send_fee: [0, 77],
  message_claim_fee: [0, 5_000],
  message_report_fee: [1, 5_000],
  add_service_fee: [0, 500_000],
};

/** A message, and what the model cannot read from it. */
export interface Action {
  readonly message: Message;
  /** False for a proof whose record breaks a rule. */
  readonly isSound: boolean;
  /** Called if the message succeeds. */
  onDone?(): void;
}

interface Provable {
  readonly session: PlainSession;
  prove(): Action;
}

/** Makes random messages of every type. It looks at the model, so that most of them are plausible. */
export class RandomMessages {
  readonly #random: Random;
  readonly #state: PlainState;
  readonly #keys: readonly TestKey[];
  readonly #provable: Provable[] = [];
  readonly #makers: readonly (() => Message | Action | null)[];

  constructor(random: Random, state: PlainState, keys: readonly TestKey[]) {
    this.#random = random;
    this.#state = state;
    this.#keys = keys;
    const weighted: [number, () => Message | Action | null][] = [
      [2, () => this.#send()],
      [8, () => this.stake(this.#pick(keys), this.#pick(TYPES), this.#pick(AMOUNTS), this.#some(SERVICES))],
      [6, () => this.#manage()],
      [2, () => this.#delegate()],
      [2, () => this.#share()],
      [3, () => this.#service()],
      [1, () => this.#evidence()],
      [8, () => this.#changeParameter()],
      [4, () => this.#govern()],
      [2, () => this.#changeVoting()],
      [20, () => this.#claim()],
      [12, () => this.#report()],
      [25, () => this.#prove()],
    ];
    this.#makers = weighted.flatMap(([weight, make]) => Array.from({ length: weight }, () => make));
  }

  next(): Action {
    for (;;) {
      const made = this.#pick(this.#makers)();
      if (made !== null) return 'isSound' in made ? made : { message: made, isSound: true };
    }
  }

  stake(key: TestKey, actorType: number, amount: bigint, chains: string[]): Message {
    const output = this.#pick([key, this.#pick(this.#keys)]).address;
    const { publicKey, address: signer } = key;
    return { type: 'utility.MessageStake', publicKey, output, signer, ...this.#terms(actorType, amount, chains) };
  }

  #terms(actorType: number, amount: bigint, chains: string[]) {
    const fields = { actorType, amount, serviceUrl: 'localhost:1' };
    if (actorType === ACTOR_VALIDATOR) return { ...fields, chains: [] };
    const geoZone = this.#state.isVersion2 ? this.#pick(['', 'eu', 'eu', 'us']) : this.#mostly('', 'eu');
    return { ...fields, chains, ...actorOptions({ geoZone }) };
  }

  #send(): Message {
    return {
      type: 'utility.MessageSend',
      from: this.#address(),
      to: this.#address(),
      amount: this.#pick([7n, 10n ** 9n]),
    };
  }

  #manage(): Message {
    const actors = [...this.#state.actors.values()];
    const paused = actors.filter((one) => one.paused !== null && one.leaves === null);
    const verb = this.#pick(['EditStake', 'EditStake', 'Unstake', 'Pause', 'Unpause', 'Unpause'] as const);
    const actor = this.#pick(verb === 'Unpause' && paused.length > 0 ? paused : actors);
    const on = { address: this.#mostly(actor.key.address, this.#address()), signer: this.#signerFor(actor) };
    if (verb !== 'EditStake') return { type: `utility.Message${verb}`, actorType: actor.type, ...on };
    return {
      type: 'utility.MessageEditStake',
      ...on,
      ...this.#terms(actor.type, this.#pick([...AMOUNTS, actor.stake + 1n]), this.#some(SERVICES)),
    };
  }

  #delegate(): Message | null {
    const actor = this.#anyOf(ACTOR_APP);
    if (actor === undefined) return null;
    const fields = { application: actor.key.address, gateway: this.#pick(this.#keys.slice(0, 2)).address };
    return {
      type: `utility.Message${this.#pick(['Delegate', 'Undelegate'] as const)}`,
      ...fields,
      signer: this.#signerFor(actor),
    };
  }

  #share(): Message | null {
    const actor = this.#anyOf(ACTOR_SERVICER);
    if (actor === undefined) return null;
    // Nobody signs for the second address, so a block reads it only to pay it.
    const shares = this.#some([this.#address(), new Uint8Array(20).fill(7)]).map((address) => ({
      address,
      basisPoints: this.#pick([1, 3_333, 5_000]),
    }));
    return { type: 'utility.MessageRevenueShare', servicer: actor.key.address, shares, signer: this.#signerFor(actor) };
  }

  #service(): Message {
    const methods = this.#pick([[], [{ name: 'eth_chainId', units: 1n }]]);
    const signer = this.#pick([this.#owner('acl_owner'), this.#address()]);
    return {
      type: 'utility.MessageService',
      id: this.#pick([...SERVICES, 'free']),
      name: 'x',
      computeUnits: this.#pick([1n, 3n]),
      methods,
      signer,
    };
  }

  #evidence(): Message {
    const { key } = this.#anyOf(ACTOR_VALIDATOR)!;
    return decodeTransaction(doubleSign(this.#mostly(key, this.#pick(this.#keys)), this.#state.height, 8n)).message;
  }

  #changeParameter(): Message {
    const name = this.#pick([
      ...Object.keys(VALUES),
      'target_num_relays',
      'fisherman_allow_list',
      'acl_owner',
      'message_send_fee_owner',
    ]);
    const listed = this.#keys.filter(() => this.#random.fraction() < 0.8).map(({ hex }) => hex);
    const value = name.endsWith('_owner')
      ? toHex(this.#address())
      : name in VALUES
        ? String(this.#pick(VALUES[name]!))
        : listed.sort().join();
    const signer = this.#mostly(this.#owner(name.endsWith('_owner') ? 'acl_owner' : `${name}_owner`), this.#address());
    return { type: 'utility.MessageChangeParameter', name, value, signer };
  }

  #changeVoting(): Message | null {
    if (!this.#state.params.has('vote_weight')) return null;
    const listed = this.#keys.filter(() => this.#random.fraction() < 0.5).map(({ hex }) => hex);
    const [name, value] = this.#pick([
      ['vote_weight', this.#pick(['stake', 'validator'])],
      ['validator_allow_list', this.#pick(['', listed.sort().join()])],
    ] as const);
    return { type: 'utility.MessageChangeParameter', name, value, signer: this.#owner(`${name}_owner`) };
  }

  #govern(): Message {
    const signer = this.#mostly(this.#owner('acl_owner'), this.#address());
    const { next } = windowsOf(this.#state.sessions.at(-1)!);
    const amount = this.#pick([1_000n, 10n ** 9n]);
    const far = next + 1_000n * numberIn(this.#state.params, 'blocks_per_session');
    return this.#pick<Message>([
      { type: 'utility.MessageDaoTreasury', action: 'send', to: this.#address(), amount, signer },
      { type: 'utility.MessageDaoTreasury', action: 'burn', to: new Uint8Array(), amount, signer },
      {
        type: 'utility.MessageFeature',
        name: 'burn_fees',
        enabled: this.#pick([true, false]),
        height: this.#pick([next, next, next + 1n, 0n]),
        signer,
      },
      {
        type: 'utility.MessageUpgrade',
        version: this.#pick([2, 9, 9]),
        height: this.#pick([far, far + 1n, 0n]),
        signer,
      },
    ]);
  }

  /** A seat of a session, mostly a real one of a session that can be claimed now. */
  #seat() {
    const { sessions, height } = this.#state;
    const isOpen = (one: PlainSession): boolean =>
      windowsOf(one).claimOpen <= height && height <= windowsOf(one).claimClose;
    const session = this.#mostly(sessions.find(isOpen), this.#pick(sessions));
    const app = session && this.#anyOf(ACTOR_APP, session);
    if (session === undefined || app === undefined) return null;
    const claimId = { application: app.key.address, service: this.#pick(SERVICES), sessionHeight: session.height };
    const member = (type: number) =>
      this.#mostly<PlainActor | undefined>(this.#pick(seated(this.#state, type, claimId)), this.#anyOf(type));
    const servicer = member(ACTOR_SERVICER);
    if (servicer === undefined) return null;
    const gateway = this.#pick([app.key, app.key, this.#pick(this.#keys)]);
    const isAllowed = gateway === app.key || app.gateways.includes(gateway.hex);
    const sessionId = idOfSession(session, app, claimId.service);
    return {
      session,
      claimId,
      sessionId,
      servicer,
      gateway,
      isAllowed,
      fisherman: this.#state.isVersion2 ? member(ACTOR_FISHERMAN) : servicer,
    };
  }

  #claim(): Action | null {
    const seat = this.#seat();
    if (seat === null) return null;
    const { session, claimId, sessionId, servicer, gateway, isAllowed } = seat;
    const { target = null, lowestUnits = 1n } = session.services.get(claimId.service) ?? {};
    const mined = this.#mostly(target, null);
    const units = this.#pick([1n, 2_000n, 2_000n, 900_000n]);
    const served = serve(
      { ...claimId, sessionId, target: mined === null ? null : encodeTarget(mined) },
      { servicer: servicer.key, gateway },
      [units, units],
    );
    const isSound = isAllowed && mined === target && units >= lowestUnits;
    const prove = () => ({ message: served.prove(session.proofSeed, this.#keyOf(this.#signerFor(servicer))), isSound });
    const message = claimOf(served, this.#keyOf(this.#signerFor(servicer)));
    return { message, isSound, onDone: () => this.#provable.push({ session, prove }) };
  }

  #report(): Action | null {
    const seat = this.#seat();
    if (seat?.fisherman === undefined) return null;
    const { session, claimId, sessionId, servicer, gateway, isAllowed, fisherman } = seat;
    const { records } = serve({ ...claimId, sessionId }, { servicer: servicer.key, gateway }, [1n, 1n, 1n]);
    const [answered, correct] = [this.#pick([0, 3, 12, 12]), this.#pick([0, 9, 12, 12])];
    const samples = Array.from({ length: 12 }, (_, i) => ({
      record: i < answered ? records[i % 3]! : null,
      isCorrect: i < correct,
      latencyMs: i,
    }));
    const message = buildReport(
      { ...claimId, servicer: servicer.key.address, fisherman: fisherman.key.address },
      samples,
      this.#signerFor(fisherman),
    );
    const isSound = isAllowed || gateway === fisherman.key;
    const prove = () => ({
      message: buildReportProof(message, samples, session.proofSeed, this.#signerFor(fisherman)),
      isSound,
    });
    return { message, isSound, onDone: () => answered > 0 && this.#provable.push({ session, prove }) };
  }

  #prove(): Action | null {
    const late = this.#mostly(0n, 2n);
    const open = this.#provable.filter(
      ({ session }) => session.proofSeed.length > 0 && this.#state.height <= windowsOf(session).proofClose + late,
    );
    return open.length === 0 ? null : this.#pick(open).prove();
  }

  #anyOf(type: number, { actors }: Pick<PlainSession, 'actors'> = this.#state): PlainActor | undefined {
    return this.#pick([...actors.values()].filter((one) => one.type === type));
  }

  #signerFor({ key, output }: PlainActor): Uint8Array {
    return this.#mostly(
      this.#pick([key, this.#keys.find(({ hex }) => hex === output) ?? key]).address,
      this.#address(),
    );
  }

  #owner(name: string): Uint8Array {
    return (this.#keys.find(({ hex }) => hex === this.#state.params.get(name)) ?? this.#keys[0]!).address;
  }

  #keyOf(address: Uint8Array): TestKey {
    return this.#keys.find(({ hex }) => hex === toHex(address))!;
  }

  #address(): Uint8Array {
    return this.#pick(this.#keys).address;
  }

  #some<T>(items: readonly T[]): T[] {
    return items.filter(() => this.#random.fraction() < 0.8);
  }

  #mostly<T>(usual: T, rare: T): T {
    return this.#random.fraction() < 0.88 ? usual : rare;
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.fraction() * items.length)]!;
  }
}
