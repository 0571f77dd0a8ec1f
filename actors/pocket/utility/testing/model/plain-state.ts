import { toHex } from '#chain/encoding/hex.ts';
import type { GovernanceMessage, MessageClaim, MessageReport } from '#chain/transactions/messages.ts';
import type { TestKey } from '../fixtures.ts';
import { emptyBook, type Holders } from './holders/book.ts';

/**
 * The state of a plain model of the ledger. It has no terms, indexes or overlays: every session keeps a copy of all
 * actors, services and parameters, and every block goes through everything.
 */

/** Names in parameters, by actor type. */
export const TYPE_NAMES = ['', 'app', 'servicer', 'fisherman', 'validator', 'gateway'];
export const STAKE_POOLS = ['', 'App', 'Servicer', 'Fisherman', 'Validator', 'Gateway'].map(
  (name) => `${name}StakePool`,
);

export interface PlainActor {
  readonly type: number;
  readonly key: TestKey;
  readonly output: string;
  stake: bigint;
  chains: string[];
  zone: string;
  gateways: string[];
  shares: [string, number][];
  paused: bigint | null;
  leaves: bigint | null;
  punished: bigint;
  /** The last height that its slash for evidence covers, from version 5 on. 0 without one. */
  covered: bigint;
  missed: bigint;
}

export interface PlainService {
  owner: string | null;
  units: bigint;
  lowestUnits: bigint;
  target: bigint | null;
  average: bigint;
  paid: bigint;
}

export interface PlainSession {
  readonly height: bigint;
  readonly seed: Uint8Array;
  proofSeed: Uint8Array;
  readonly params: ReadonlyMap<string, string>;
  readonly actors: ReadonlyMap<string, PlainActor>;
  readonly services: ReadonlyMap<string, PlainService>;
}

/** The expiry is a session number, and infinite before version 4. */
export type PlainResult = [samples: number, correct: number, expiry: number];

interface Pending {
  proved: boolean;
  readonly settles: bigint;
}

export class PlainState implements Holders {
  height = 0n;
  epochEnd = 1n;
  book = emptyBook();
  readonly failed = new Set<bigint>();
  /** The parameters as changed so far. */
  readonly params: Map<string, string>;
  /** The parameters when the block began. */
  inForce: ReadonlyMap<string, string>;
  /** Accounts by hex address, and pools by name. */
  readonly balances = new Map<string, bigint>();
  /** By `type/address`. */
  readonly actors = new Map<string, PlainActor>();
  /** The actors when the block began. */
  before: ReadonlyMap<string, PlainActor> = new Map();
  readonly services = new Map<string, PlainService>();
  sessions: PlainSession[] = [];
  readonly claims = new Map<string, MessageClaim & Pending & { readonly amount: bigint }>();
  readonly reports = new Map<string, MessageReport & Pending>();
  /** The samples, the correct ones and the expiry of every settled report, by `servicer/service`. */
  readonly results = new Map<string, PlainResult[]>();
  /** The number of the current session. */
  sessionNumber = -1;
  burned = 0n;

  constructor(params: ReadonlyMap<string, string>) {
    this.params = new Map(params);
    this.inForce = params;
  }

  get isVersion2(): boolean {
    return this.params.has('protocol_version');
  }

  get isVersion4(): boolean {
    return this.inForce.has('report_card_sessions');
  }

  get isVersion5(): boolean {
    return this.inForce.has('validator_epoch_blocks');
  }

  get isVersion6(): boolean {
    return this.inForce.has('treasury_reward_ppm');
  }

  get validators(): Holders['validators'] {
    const all = [...this.actors.values()].filter(({ type }) => TYPE_NAMES[type] === 'validator');
    return new Map(all.map(({ key, stake, output, leaves }) => [key.hex, { stake, output, payoutHeight: leaves }]));
  }

  /** Returns a function that restores all that a batch or a referendum can change. */
  save(): () => void {
    const { burned } = this;
    const [book, balances, params] = [structuredClone(this.book), [...this.balances], [...this.params]];
    const actors = [...this.actors].map(([name, actor]): [string, PlainActor] => [name, { ...actor }]);
    return () => {
      Object.assign(this, { book, burned });
      refill(this.balances, balances);
      refill(this.params, params);
      refill(this.actors, actors);
    };
  }

  release(to: string | null, amount: bigint): void {
    this.move('ValidatorStakePool', to, amount);
  }

  param(name: string): bigint {
    return numberIn(this.inForce, name);
  }

  isOwner(message: GovernanceMessage): boolean {
    const isOwned = message.type === 'utility.MessageChangeParameter' && !message.name.endsWith('_owner');
    return this.params.get(isOwned ? `${message.name}_owner` : 'acl_owner') === toHex(message.signer);
  }

  balance(name: string): bigint {
    return this.balances.get(name) ?? 0n;
  }

  /** @param to null burns the amount @returns false, and moves nothing, if the funds are missing */
  move(from: string, to: string | null, amount: bigint): boolean {
    if (this.balance(from) < amount) return false;
    this.balances.set(from, this.balance(from) - amount);
    if (to === null) this.burned += amount;
    else this.balances.set(to, this.balance(to) + amount);
    return true;
  }

  actor(type: number, address: Uint8Array): PlainActor | undefined {
    return this.actors.get(`${type}/${toHex(address)}`);
  }

  /** The actor, if the signer may act for it. */
  actorFor(type: number, address: Uint8Array, signer: Uint8Array): PlainActor | undefined {
    const actor = this.actor(type, address);
    return [actor?.key.hex, actor?.output].includes(toHex(signer)) ? actor : undefined;
  }

  session(height: bigint): PlainSession | undefined {
    return this.sessions.find((one) => one.height === height);
  }

  service(id: string): PlainService {
    if (!this.services.has(id)) {
      this.services.set(id, { owner: null, units: 1n, lowestUnits: 1n, target: null, average: 0n, paid: 0n });
    }
    return this.services.get(id)!;
  }

  unstake(actor: PlainActor): void {
    actor.leaves = this.height + this.param(`${TYPE_NAMES[actor.type]}_unstaking_blocks`);
    if (!this.isVersion2 || TYPE_NAMES[actor.type] === 'validator') return;
    for (const { last } of this.sessions.map(windowsOf)) if (last > actor.leaves) actor.leaves = last;
  }
}

function refill<V>(map: Map<string, V>, entries: readonly [string, V][]): void {
  map.clear();
  for (const [key, value] of entries) map.set(key, value);
}

export function numberIn(params: ReadonlyMap<string, string>, name: string): bigint {
  return BigInt(params.get(name)!);
}

export function isActive({ paused, leaves }: PlainActor): boolean {
  return paused === null && leaves === null;
}

export function windowsOf({ height, params }: Pick<PlainSession, 'height' | 'params'>) {
  const next = height + numberIn(params, 'blocks_per_session');
  const claimOpen = next + numberIn(params, 'claim_window_open_offset');
  const claimClose = claimOpen + numberIn(params, 'claim_window_close_offset');
  const proofOpen = claimClose + numberIn(params, 'proof_window_open_offset');
  const proofClose = proofOpen + numberIn(params, 'proof_window_close_offset');
  return { next, claimOpen, claimClose, proofOpen, proofClose, last: proofClose + claimClose - claimOpen };
}
