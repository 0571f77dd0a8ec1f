import { toHex } from '../../chain/encoding/hex.ts';
import { computeDraw, needsProof } from '../../chain/relays/claim-draw.ts';
import { readUnitSum } from '../../chain/relays/relay-path.ts';
import { assignSeats, rankServicers, sessionId } from '../../chain/relays/session.ts';
import { ACTOR_APP, ACTOR_SERVICER } from '../../chain/state/actor.ts';
import type { Claim, ClaimId } from '../../chain/state/claim.ts';
import type { Message } from '../../chain/transactions/messages.ts';
import type { LedgerRules } from '../core/rules.ts';
import type { TestKey } from './fixtures.ts';

interface PlainActor {
  readonly type: number;
  readonly key: TestKey;
  readonly output: string;
  stake: bigint;
  chains: string[];
  gateways: string[];
  paused: bigint | null;
  leaves: bigint | null;
}

interface PlainClaim extends Claim {
  readonly made: bigint;
}

interface PlainSession {
  readonly seed: Uint8Array;
  /** All that were staked when it began, copied. */
  readonly actors: ReadonlyMap<string, PlainActor>;
  proofSeed: Uint8Array;
}

/** What becomes of a transaction: it may not stand in a block, it costs its fee for nothing, or it does what it says. */
export type Verdict = 'invalid' | 'failed' | 'done';

/**
 * The rules of relays as one would write them down first: every session keeps a copy of everybody, and every block goes through all
 * there is. Times are those of `TIMES`.
 */
export class PlainRelays {
  readonly accounts = new Map<string, bigint>();
  readonly pools = { app: 0n, servicer: 0n, dao: 0n, reward: 0n };
  readonly actors = new Map<string, PlainActor>();
  readonly sessions = new Map<bigint, PlainSession>();
  readonly claims = new Map<string, PlainClaim>();
  burned = 0n;
  readonly #keys: readonly TestKey[];
  readonly #rules: LedgerRules;
  #height = 0n;
  #fees = 0n;

  constructor(keys: readonly TestKey[], balance: bigint, rules: LedgerRules) {
    for (const { hex } of keys) this.accounts.set(hex, balance);
    this.#keys = keys;
    this.#rules = rules;
  }

  begin(height: bigint, parentHash: Uint8Array): void {
    this.#height = height;
    const start = height === 1n ? 0n : height;
    if (start % 4n === 0n) {
      this.sessions.set(start, { seed: parentHash, actors: structuredClone(this.actors), proofSeed: new Uint8Array() });
    }
    const drawn = this.sessions.get(height - 7n);
    if (drawn !== undefined) drawn.proofSeed = parentHash;
  }

  apply(message: Message, signer: TestKey, isSound: boolean): Verdict {
    const fee = this.#rules.fees.get(feeName(message)) ?? 0n;
    if (this.#balance(signer.hex) < fee) return 'invalid';
    if (message.type === 'utility.MessageClaim' || message.type === 'utility.MessageProof') {
      const accepted =
        message.type === 'utility.MessageClaim' ? this.#claim(message, signer) : this.#prove(message, signer, isSound);
      if (!accepted) return 'invalid';
    }
    this.#pay(signer.hex, -fee);
    this.#fees += fee;
    if (message.type === 'utility.MessageClaim' || message.type === 'utility.MessageProof') return 'done';
    return this.#order(message, signer) ? 'done' : 'failed';
  }

  end(proposer: string): void {
    const share = this.#fees / 10n;
    this.pools.dao += this.#fees - share;
    const reward = this.pools.reward / 4n;
    this.pools.reward -= reward;
    this.#pay(proposer, share + reward);
    this.#fees = 0n;
    for (const key of [...this.claims.keys()].sort())
      if (this.claims.get(key)!.made + 4n === this.#height) this.#settle(key);
    for (const [name, actor] of this.actors) {
      if (actor.leaves === this.#height) {
        this.#pay(actor.output, actor.stake);
        this.pools[poolOf(actor.type)] -= actor.stake;
        this.actors.delete(name);
      } else if (actor.paused !== null && actor.leaves === null && this.#height - actor.paused > 3n) this.#leave(actor);
    }
  }

  /** Servicers of a session, by hex address, as it began. */
  seated({ application, service, sessionHeight }: Omit<ClaimId, 'servicer'>): string[] {
    const session = this.sessions.get(sessionHeight);
    const app = session?.actors.get(`${ACTOR_APP}/${toHex(application)}`);
    if (session === undefined || app === undefined || !takesPart(app, service)) return [];
    const serving = [...session.actors.values()].filter(
      (one) => one.type === ACTOR_SERVICER && takesPart(one, service),
    );
    const line = rankServicers(
      session.seed,
      serving.map(({ key }) => key),
    );
    const id = sessionId({ height: sessionHeight, seed: session.seed }, service, app.key.publicKey);
    return assignSeats(line, id, 2).map(({ hex }) => hex);
  }

  #order(message: Message, signer: TestKey): boolean {
    if (message.type === 'utility.MessageSend') {
      if (this.#balance(signer.hex) < message.amount) return false;
      this.#pay(signer.hex, -message.amount);
      this.#pay(toHex(message.to), message.amount);
      return true;
    }
    if (message.type === 'utility.MessageStake') {
      const key = this.#keys.find(({ publicKey }) => toHex(publicKey) === toHex(message.publicKey))!;
      const name = `${message.actorType}/${key.hex}`;
      const { amount, chains, output } = message;
      if (this.actors.has(name) || amount < 1_000_000n || this.#balance(signer.hex) < amount) return false;
      const fresh = { paused: null, leaves: null, gateways: [] };
      this.actors.set(name, { type: message.actorType, key, output: toHex(output), stake: amount, chains, ...fresh });
      this.#pay(signer.hex, -amount);
      this.pools[poolOf(message.actorType)] += amount;
      return true;
    }
    const onApp = message.type === 'utility.MessageDelegate' || message.type === 'utility.MessageUndelegate';
    const on = message as { actorType: number; address: Uint8Array };
    const name = onApp ? `${ACTOR_APP}/${toHex(message.application)}` : `${on.actorType}/${toHex(on.address)}`;
    const actor = this.actors.get(name);
    if (actor === undefined || actor.leaves !== null || !speaksFor(signer, actor)) return false;
    switch (message.type) {
      case 'utility.MessageEditStake': {
        const more = message.amount - actor.stake;
        if (more < 0n || this.#balance(signer.hex) < more) return false;
        this.#pay(signer.hex, -more);
        this.pools[poolOf(actor.type)] += more;
        actor.stake = message.amount;
        actor.chains = message.chains;
        return true;
      }
      case 'utility.MessageUnstake':
        this.#leave(actor);
        return true;
      case 'utility.MessagePause':
        if (actor.paused !== null) return false;
        actor.paused = this.#height;
        return true;
      case 'utility.MessageUnpause':
        if (actor.paused === null || this.#height < actor.paused + 1n) return false;
        actor.paused = null;
        return true;
      case 'utility.MessageDelegate': {
        const others = actor.gateways.filter((one) => one !== toHex(message.gateway));
        if (others.length >= 1) return false;
        actor.gateways = [toHex(message.gateway)];
        return true;
      }
      case 'utility.MessageUndelegate': {
        const had = actor.gateways.includes(toHex(message.gateway));
        actor.gateways = actor.gateways.filter((one) => one !== toHex(message.gateway));
        return had;
      }
      default:
        throw new Error(`no plain rule for ${message.type}`);
    }
  }

  #claim(message: Extract<Message, { type: 'utility.MessageClaim' }>, signer: TestKey): boolean {
    const { sessionHeight } = message;
    const key = nameOf(message);
    const servicer = this.actors.get(`${ACTOR_SERVICER}/${toHex(message.servicer)}`);
    const isInTime = sessionHeight + 4n <= this.#height && this.#height <= sessionHeight + 5n;
    const seated = this.seated(message);
    if (!isInTime || servicer === undefined || !speaksFor(signer, servicer)) return false;
    if (!seated.includes(toHex(message.servicer)) || this.claims.has(key)) return false;
    const then = this.sessions.get(sessionHeight)!.actors.get(`${ACTOR_APP}/${toHex(message.application)}`)!;
    const cap = then.stake / BigInt(4 * then.chains.length * seated.length);
    const value = readUnitSum(message.root) * 42n;
    const amount = value > cap ? cap : value;
    const app = this.actors.get(`${ACTOR_APP}/${toHex(message.application)}`)!;
    this.#lower(app, amount);
    this.claims.set(key, { ...message, amount, proved: false, settleHeight: 0n, made: this.#height });
    return true;
  }

  #prove(message: Extract<Message, { type: 'utility.MessageProof' }>, signer: TestKey, isSound: boolean): boolean {
    const claim = this.claims.get(nameOf(message));
    const servicer = this.actors.get(`${ACTOR_SERVICER}/${toHex(message.servicer)}`);
    if (claim === undefined || claim.proved || !speaksFor(signer, servicer!)) return false;
    const isInTime = claim.sessionHeight + 7n <= this.#height && this.#height <= claim.sessionHeight + 8n;
    if (!isInTime || !isSound || !this.#isNeeded(claim)) return false;
    claim.proved = true;
    return true;
  }

  #settle(key: string): void {
    const claim = this.claims.get(key)!;
    this.claims.delete(key);
    const app = this.actors.get(`${ACTOR_APP}/${toHex(claim.application)}`)!;
    const servicer = this.actors.get(`${ACTOR_SERVICER}/${toHex(claim.servicer)}`)!;
    // Twice the amount, up to that of the threshold.
    const fine = 2n * (claim.amount > 100_000n ? 100_000n : claim.amount);
    const isNeeded = this.#isNeeded(claim);
    if (isNeeded && !claim.proved) {
      app.stake += claim.amount;
      const lost = fine > servicer.stake ? servicer.stake : fine;
      this.burned += lost;
      this.pools.servicer -= lost;
      this.#lower(servicer, lost);
      return;
    }
    if (!isNeeded && servicer.stake < fine) {
      app.stake += claim.amount;
      return;
    }
    const [dao, proposer, owner] = [450n, 1_400n, 250n].map((part) => (claim.amount * part) / 10_000n) as [
      bigint,
      bigint,
      bigint,
    ];
    this.pools.app -= claim.amount;
    this.pools.dao += dao + owner;
    this.pools.reward += proposer;
    this.#pay(servicer.output, claim.amount - dao - owner - proposer);
  }

  #isNeeded(claim: PlainClaim): boolean {
    return needsProof(
      claim.amount,
      computeDraw(claim, this.sessions.get(claim.sessionHeight)!.proofSeed),
      this.#rules.relays!,
    );
  }

  #lower(actor: PlainActor, amount: bigint): void {
    actor.stake -= amount;
    if (actor.stake < 0n) throw new Error('a stake is overdrawn');
    if (actor.stake < 100_000n && actor.leaves === null) this.#leave(actor);
  }

  #leave(actor: PlainActor): void {
    actor.leaves = this.#height + 10n;
  }

  #balance(hex: string): bigint {
    return this.accounts.get(hex) ?? 0n;
  }

  #pay(hex: string, amount: bigint): void {
    this.accounts.set(hex, this.#balance(hex) + amount);
  }
}

function takesPart({ chains, paused, leaves }: PlainActor, service: string): boolean {
  return paused === null && leaves === null && chains.includes(service);
}

function speaksFor({ hex }: TestKey, { key, output }: PlainActor): boolean {
  return hex === key.hex || hex === output;
}

function nameOf({ servicer, application, service, sessionHeight }: ClaimId): string {
  return [toHex(servicer), toHex(application), service, sessionHeight].join(' ');
}

function poolOf(type: number): 'app' | 'servicer' {
  return type === ACTOR_APP ? 'app' : 'servicer';
}

function feeName(message: Message): string {
  const verb = message.type
    .slice('utility.Message'.length)
    .replace(/(?<=.)[A-Z]/, (letter) => `_${letter}`)
    .toLowerCase();
  if (!('actorType' in message)) return `message_${verb}_fee`;
  return `message_${verb}_${message.actorType === ACTOR_APP ? 'app' : 'servicer'}_fee`;
}
