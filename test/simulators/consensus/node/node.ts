import type { CoreEvent, CoreRequest, Effect, PeerRequest } from '#actors/pocket/consensus/core/effect.ts';
import type { Input, TimerName } from '#actors/pocket/consensus/core/input.ts';
import { isRedundant } from '#actors/pocket/consensus/core/messages/forwarding.ts';
import { isCountedNewRound, isStale } from '#actors/pocket/consensus/core/messages/inbox.ts';
import type { Rules } from '#actors/pocket/consensus/core/rules.ts';
import type { Start, State } from '#actors/pocket/consensus/core/state.ts';
import { begin, isRequestPending } from '#actors/pocket/consensus/core/step.ts';
import { votersAt } from '#actors/pocket/consensus/core/voting/certificates.ts';
import type { Journal } from '#actors/pocket/consensus/io/journal.ts';
import { toFailureInput } from '#actors/pocket/consensus/shell/requests.ts';
import { checkedStep } from '#actors/pocket/consensus/testing/checked-step.ts';
import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import { checkGuard, type Guard } from '#actors/pocket/signer/core/guard.ts';
import type { SafetyState } from '#actors/pocket/signer/core/rules.ts';
import type { SignRequest } from '#actors/pocket/signer/protocol.ts';
import {
  type ConsensusMessage,
  consensusSignBytes,
  MESSAGE_VOTE,
  type SignedView,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { electionInput } from '#chain/consensus/sortition.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { SyncedBlock } from '#chain/sync/sync.ts';
import type { Evidence } from '#chain/transactions/evidence.ts';
import { InvariantError, toErrorRecord } from '#runtime/errors.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { GENESIS_MS } from '../../kit/timeline.ts';
import { type CastVote, type LedView, Violation } from '../invariants.ts';
import type { WorldSettings } from '../world/settings.ts';
import { Disk } from './disk.ts';
import type { HeaderRules } from './header-rules.ts';
import type { Keys } from './keys.ts';
import type { Processor } from './processor.ts';
import type { SignerModel } from './signer.ts';

/** A sync request, and the function that takes its response or its failure. */
export interface SyncExchange {
  readonly id: number;
  readonly request: PeerRequest;
  readonly respond: (input: Input) => void;
}

export type NodeJournal = Pick<Journal, 'recover' | 'append' | 'follow' | 'close'>;

export interface NodeOptions {
  readonly address: Uint8Array;
  readonly rules: Rules;
  readonly signer: SignerModel;
  /** True if its key is Byzantine. Invariants are not checked for it. */
  readonly liar: boolean;
  /** How far its clock is off, in ms. */
  readonly skewMs: number;
  /** How much faster its clock runs: 0.01 is a hundredth. */
  readonly drift?: number;
  readonly manual: boolean;
  /** As a leader, always waits for the block interval, as with `consensus.early_blocks: false`. */
  readonly lacksEarlyBlocks?: boolean;
  /** Opens its journal. Without one, each restart begins from the signer's record. */
  readonly journal?: () => NodeJournal;
}

/** A message on its way to one validator. */
export interface SimulatedMessage {
  readonly to: Uint8Array;
  readonly message: ConsensusMessage;
}

/** The fields that every message has. */
type MessageHead = Pick<ConsensusMessage, 'type' | 'height' | 'round' | 'step' | 'blockHash'>;

/** Hooks with which a Byzantine node alters what its core sends, receives and serves. */
export interface ByzantineHooks {
  onSend(outbound: readonly SimulatedMessage[]): readonly SimulatedMessage[];
  onReceive(message: ConsensusMessage): void;
  /** Replaces a message that the node forwards. Null drops it. */
  onForward(message: ConsensusMessage): ConsensusMessage | null;
  /** @param height its real height */
  claims(height: bigint): bigint;
  serves(blocks: readonly SyncedBlock[], asked: BlockRange): SyncedBlock[];
}

/** The blocks of a sync request. */
export type BlockRange = Pick<Extract<PeerRequest, { kind: 'fetchBlocks' }>, 'height' | 'count'>;

/** What crashes: the consensus actor, the process, or the machine, which loses unsynced data. */
export type Crash = 'actor' | 'process' | 'power';

/** The world around a node. */
export interface NodeEnvironment {
  readonly nowMs: number;
  readonly keys: Keys;
  readonly settings: WorldSettings;
  readonly headers: HeaderRules;
  /** The randomness of its own actors and crashes. */
  readonly random: RandomSource;
  readonly errorRate: number;
  readonly intercept: (node: SimulatedNode, effect: Effect) => boolean;
  after(delayMs: number, run: () => void): void;
  post(from: SimulatedNode, outbound: readonly SimulatedMessage[]): void;
  /** Forwards another validator's message to the peers that want it. */
  forward(by: SimulatedNode, message: ConsensusMessage, from: Uint8Array): void;
  started(node: SimulatedNode): void;
  stopped(node: SimulatedNode): void;
  /** A peer has forwarded a genuine message of this author. */
  forwarded(node: SimulatedNode, author: Uint8Array): void;
  /** True if one of these validators signed it. */
  isAuthentic(validators: ValidatorSet, message: ConsensusMessage): boolean;
  /** Signs with a validator's key. */
  sign(node: SimulatedNode, view: SignedView): Uint8Array;
  transactions(leader: SimulatedNode): Uint8Array[];
  /** Its ledger has built this block, or is about to execute it. */
  built(node: SimulatedNode, block: Uint8Array): void;
  executing(node: SimulatedNode, block: Uint8Array): void;
  executingRun(node: SimulatedNode, blocks: readonly Uint8Array[]): void;
  fetch(from: SimulatedNode, exchange: SyncExchange): void;
  /** A signature left its signer. */
  released(node: SimulatedNode, request: SignRequest): void;
  /** Its core has sent or counted its own PREPARE vote. */
  cast(node: SimulatedNode, vote: CastVote): void;
  entered(node: SimulatedNode, view: LedView): void;
  committed(node: SimulatedNode, height: number): void;
  stepped(node: SimulatedNode, what: string, message: ConsensusMessage | null): void;
}

/** Like actors, services respond in request order. */
type Service = 'signer' | 'utility' | 'persistence' | 'network';
const SERVICE: Record<CoreRequest['kind'], Service> = {
  sign: 'signer',
  prove: 'signer',
  propose: 'utility',
  execute: 'utility',
  executeRun: 'utility',
  save: 'persistence',
  commit: 'persistence',
  load: 'persistence',
  tip: 'persistence',
  fetchBlock: 'network',
  fetchBlocks: 'network',
  fetchMetadata: 'network',
  fetchHeader: 'network',
  fetchManifest: 'network',
  fetchChunk: 'network',
  restoreChanges: 'persistence',
  restoreBegin: 'persistence',
  restoreChunk: 'persistence',
  restoreEnd: 'persistence',
};

/** A healthy disk's sync time for a small write, and for a block. */
const SYNC_MS = [1, 8] as const;
const COMMIT_MS = [20, 40] as const;
/** Utility reports its mempool this long after a commit, so consensus has entered the next height by then. */
const REPORT_MS = 2;

/** A request in progress. A durable one responds only after the disk has synced. */
interface Work {
  readonly durable: boolean;
  /** The blocks that it builds or executes. */
  readonly blocks?: readonly Uint8Array[];
  finish(): Input;
}

/** One simulated validator: the real core, the real rules of the signer, and models of the other actors. */
export class SimulatedNode {
  readonly disk: Disk;
  readonly options: NodeOptions;
  readonly index: number;
  readonly name: string;
  readonly events: CoreEvent[] = [];
  readonly evidence: Evidence[] = [];
  /** The peers that it reported to p2p for provably false data. */
  readonly accused: Uint8Array[] = [];
  state: State | null = null;
  hooks: ByzantineHooks | null = null;
  /** Without one, building and executing blocks takes no time. */
  processor: Processor | null = null;
  /** How much longer its disk takes to sync. */
  slownessMs = 0;
  /** How far its wall clock has been set wrong, in addition to its skew. Timers are not affected. */
  clockErrorMs = 0;
  /** What stops its signer until an operator repairs it. */
  guard: Guard | null = null;
  /** The code of the guard's last refusal, until the signer signs again. */
  refusal = '';
  crashes = 0;
  readonly #world: NodeEnvironment;
  readonly #busyUntilMs = new Map<Service, number>();
  /** The latest token of each timer. */
  readonly #timers = new Map<TimerName, number>();
  /** Counts process crashes, which cancel the pending work of all actors. */
  #process = 0;
  #journal: NodeJournal | null = null;
  #mempool = 0;
  /** What has arrived during a pause. Null while the process runs. */
  #backlog: (() => void)[] | null = null;

  constructor(world: NodeEnvironment, options: NodeOptions, index: number, name: string) {
    this.#world = world;
    this.options = options;
    this.index = index;
    this.name = name;
    this.disk = new Disk(world.keys.validators, world.keys.all, world.headers);
  }

  get up(): boolean {
    return this.state !== null;
  }

  /** The number of blocks that it has committed. */
  get height(): number {
    return this.disk.committed.length;
  }

  /** The signer's record. */
  get record(): SafetyState {
    return this.disk.record.value;
  }

  /** @param remote what a remote signer has responded */
  start(remote: Partial<Pick<Start, 'record' | 'isStandby'>> = {}) {
    if (this.state) return;
    const { settings } = this.#world;
    const { rules, manual, address, lacksEarlyBlocks } = this.options;
    const own = { ...settings, ...(lacksEarlyBlocks && { earlyBlocks: false }), networkId: NETWORK_ID, self: address };
    const start = { settings: own, rules, tip: this.disk.tip(), record: this.record, manual, mempool: 0, ...remote };
    this.#journal = this.options.journal?.() ?? null;
    const recovered = remote.isStandby ? null : this.#journal?.recover(start, this.#nowMs());
    const begun = recovered ?? begin(start, this.#nowMs());
    this.state = begun.state;
    this.#journal?.follow(begun.state);
    this.#world.stepped(this, 'starts', null);
    this.#perform(begun.effects);
    this.#world.started(this);
  }

  crash(how: Crash = 'process') {
    if (this.state) this.#world.stepped(this, `ends: ${how}`, null);
    this.state = null;
    this.#journal?.close();
    this.#journal = null;
    this.crashes++;
    this.#mempool = 0;
    this.#backlog = null;
    this.#world.stopped(this);
    if (how === 'actor') return;
    this.#process++;
    this.#busyUntilMs.clear();
    this.processor?.restart();
    const { random } = this.#world;
    this.disk.interrupt(() => random.happens(0.5));
    if (how === 'power') this.disk.record.lose(random.happens(0.5));
  }

  get isPaused(): boolean {
    return this.#backlog !== null;
  }

  /** Freezes the process. Its connections stay open, and its inputs wait. */
  pause() {
    this.#backlog ??= [];
  }

  resume() {
    const backlog = this.#backlog ?? [];
    this.#backlog = null;
    for (const run of backlog) run();
  }

  /** Runs now, after the pause, or never if the node is down. */
  whenRunning(run: () => void) {
    if (this.#backlog) this.#backlog.push(run);
    else if (this.state) run();
  }

  input(input: Input): void {
    if (!this.state) return;
    if (this.#backlog) {
      this.#backlog.push(() => this.input(input));
      return;
    }
    this.#world.stepped(this, input.kind, null);
    this.#take(input);
  }

  /** As utility does, repeats the report after each block while transactions are left. */
  setMempool(transactions: number) {
    this.#mempool = transactions;
    this.input({ kind: 'mempool', transactions, height: BigInt(this.height) });
  }

  /** @param from the peer that delivers it */
  receive(message: ConsensusMessage, from: Uint8Array) {
    if (this.#backlog) {
      this.#backlog.push(() => this.receive(message, from));
      return;
    }
    if (!this.state || isStale(this.state, message)) return;
    const received = equalBytes(message.address, from) ? message : { ...message, via: from };
    if (isRedundant(this.state, received, this.#nowMs())) return;
    if (!this.#world.isAuthentic(votersAt(this.state, message.height), message)) return;
    if (received !== message) this.#world.forwarded(this, message.address);
    if (isCountedNewRound(this.state, message)) return;
    this.#world.stepped(this, 'hears', message);
    this.hooks?.onReceive(message);
    this.#take({ kind: 'message', message: received });
  }

  #take(input: Input) {
    if (!this.state) return;
    this.#journal?.append(this.state, input, this.#nowMs());
    const { height, view } = this.state;
    const wasCounted = this.#countedVote(view) !== undefined;
    const effects = checkedStep(this.state, input, this.#nowMs());
    this.#journal?.follow(this.state);
    const counted = wasCounted ? undefined : this.#countedVote(view);
    if (counted)
      this.#world.cast(this, { height, round: view.round, step: STEP_PREPARE, blockHash: counted.blockHash });
    this.#perform(effects);
  }

  /** A leader's own PREPARE vote leaves only in a QC. */
  #countedVote({ votes }: State['view']) {
    return votes.get(STEP_PREPARE)?.find(({ address }) => equalBytes(address, this.options.address));
  }

  /** Signs a message with this node's key, bypassing its signer. */
  forge(content: MessageHead & Partial<ConsensusMessage>): ConsensusMessage {
    const message = { block: null, justify: null, proof: null, timeout: null, ...content, networkId: NETWORK_ID };
    return { ...message, address: this.options.address, signature: this.#world.sign(this, message) };
  }

  #nowMs(): number {
    const { skewMs, drift = 0 } = this.options;
    return Math.round(GENESIS_MS + (this.#world.nowMs - GENESIS_MS) * (1 + drift) + skewMs + this.clockErrorMs);
  }

  #perform(effects: readonly Effect[]) {
    for (const effect of effects) {
      if (!this.state) return;
      if (this.#world.intercept(this, effect)) this.#do(effect);
    }
  }

  #do(effect: Effect) {
    const world = this.#world;
    const incarnation = this.crashes;
    switch (effect.kind) {
      case 'ask':
        this.#serve(effect.id, effect.ask);
        return;
      case 'send':
      case 'remind':
        this.#send(effect.to.map((to) => ({ to, message: effect.message })));
        return;
      case 'broadcast': {
        const others = world.keys.all.filter(({ address }) => !equalBytes(address, this.options.address));
        this.#send(others.map(({ address }) => ({ to: address, message: effect.message })));
        return;
      }
      case 'forward': {
        const message = this.hooks ? this.hooks.onForward(effect.message) : effect.message;
        if (message) world.forward(this, message, effect.from);
        return;
      }
      case 'setTimer': {
        const { timer, token } = effect;
        this.#timers.set(timer, token);
        const delayMs = Math.ceil(effect.delayMs / (1 + (this.options.drift ?? 0)));
        world.after(delayMs, () => {
          if (incarnation === this.crashes && this.#timers.get(timer) === token)
            this.input({ kind: 'timer', timer, token });
        });
        return;
      }
      case 'cancelTimer':
        this.#timers.delete(effect.timer);
        return;
      case 'evidence':
        this.evidence.push(effect.evidence);
        return;
      case 'accuse':
        this.accused.push(effect.address);
        return;
      case 'event':
        this.events.push(effect.event);
        // A recovered view may already have a leader by sortition.
        if (effect.event.kind === 'view' && effect.event.cause !== 'recovery') world.entered(this, effect.event);
        return;
      case 'fatal':
        throw new Error(`${this.name}: ${effect.code} ${effect.message}`);
    }
  }

  #send(outbound: readonly SimulatedMessage[]) {
    const message = outbound[0]?.message;
    if (message?.type === MESSAGE_VOTE && message.step === STEP_PREPARE) this.#world.cast(this, message);
    this.#world.post(this, this.hooks ? this.hooks.onSend(outbound) : outbound);
  }

  /** A service handles requests in order, and syncs before it responds. */
  #serve(id: number, ask: CoreRequest) {
    const world = this.#world;
    const { random } = world;
    const service = SERVICE[ask.kind];
    const beginMs = Math.max(world.nowMs, this.#busyUntilMs.get(service) ?? 0) + random.between(0, 8);
    // A commit takes longer than a signature, so the leader sends DECIDE while it commits.
    const [leastMs, mostMs] = ask.kind === 'commit' ? COMMIT_MS : SYNC_MS;
    const syncMs = random.between(leastMs, mostMs) + this.slownessMs;
    if (service !== 'network') this.#busyUntilMs.set(service, beginMs + syncMs);
    const incarnation = this.crashes;
    const process = this.#process;
    const answer = (input: Input) => {
      if (incarnation === this.crashes && this.state && isRequestPending(this.state, id)) this.input(input);
    };
    world.after(beginMs - world.nowMs, () => {
      if (process !== this.#process) return;
      if (random.happens(world.errorRate)) return answer(toFailureInput(id, new Error('the actor is in trouble')));
      if (isPeerRequest(ask)) return world.fetch(this, { id, request: ask, respond: answer });
      const work = attempt(id, () => this.#begin(id, ask));
      const doneMs = work.blocks && this.processor?.enqueue(work.blocks, work.durable ? syncMs : 0, world.nowMs);
      if (!work.durable && doneMs === undefined) return answer(work.finish());
      world.after(doneMs === undefined ? syncMs : doneMs - world.nowMs, () => {
        if (process === this.#process) answer(attempt(id, () => fixed(work.finish())).finish());
      });
    });
  }

  #begin(id: number, ask: Exclude<CoreRequest, PeerRequest>): Work {
    const { disk } = this;
    switch (ask.kind) {
      case 'sign':
        return this.#sign(id, ask.request);
      case 'prove':
        return fixed({ kind: 'proved', id, proof: this.#world.keys.prove(this.options.address, drawInput(ask)) });
      case 'propose': {
        const load = this.processor?.fill(ask.timeoutMs, ask.share) ?? [];
        const { block } = disk.propose(ask, [...this.#world.transactions(this), ...load]);
        this.#world.built(this, block);
        return { ...fixed({ kind: 'proposed', id, block }), blocks: [block] };
      }
      case 'save': {
        const block = disk.require(ask.blockHash);
        return this.#transaction(
          () => disk.stage(block),
          () => ({ kind: 'stored', id }),
        );
      }
      case 'execute': {
        this.#world.executing(this, ask.block);
        disk.check(ask.block);
        const stage = () => disk.stage(ask.block, ask.isDecided);
        return { ...this.#transaction(stage, () => ({ kind: 'executed', id })), blocks: [ask.block] };
      }
      case 'executeRun': {
        const blocks = ask.blocks.map(({ bytes }) => bytes);
        this.#world.executingRun(this, blocks);
        return { ...fixed({ kind: 'executedRun', id, count: disk.executeRun(blocks) }), blocks };
      }
      case 'commit': {
        disk.committable(ask.blockHash);
        const { length } = disk.committed;
        const change = () => {
          disk.commit(ask.blockHash, ask.commitQc);
          for (let height = length + 1; height <= disk.committed.length; height++) this.#world.committed(this, height);
          this.#world.after(REPORT_MS, () => this.#mempool > 0 && this.setMempool(this.#mempool));
        };
        return this.#transaction(change, () => ({ kind: 'committed', id, ...disk.nextHeight() }));
      }
      case 'load':
        return fixed({ kind: 'block', id, block: disk.find(ask.blockHash) });
      case 'tip':
        return fixed({ kind: 'tip', id, tip: disk.tip() });
      case 'restoreChanges':
      case 'restoreBegin':
      case 'restoreChunk':
      case 'restoreEnd':
        throw new Error('no node of the simulation has a snapshot');
    }
  }

  #transaction(change: () => void, answer: () => Input): Work {
    const end = this.disk.begin(change);
    return {
      durable: true,
      finish() {
        end();
        return answer();
      },
    };
  }

  /** Decide, write, sync, release: a crash can come between any two of them. */
  #sign(id: number, request: SignRequest): Work {
    const { record } = this.disk;
    this.#checkGuard(request);
    const justify = request.type === MESSAGE_VOTE ? null : request.justify;
    const view = { ...request, justify, networkId: NETWORK_ID };
    const decision = this.options.signer.decide(record.value, request, consensusSignBytes(view), this.disk);
    const signature = decision.kind === 'repeat' ? decision.signature : this.#world.sign(this, view);
    const release = (): Input => {
      this.#world.released(this, request);
      return { kind: 'signed', id, signature };
    };
    if (decision.kind === 'repeat') return { durable: false, finish: release };
    record.write(decision.next(signature));
    if (!this.options.signer.persistsFirst) {
      this.#syncLater();
      return { durable: false, finish: release };
    }
    return {
      durable: true,
      finish() {
        record.sync();
        return release();
      },
    };
  }

  #checkGuard({ height }: SignRequest) {
    try {
      if (this.guard) checkGuard(this.guard, this.record, height);
      this.refusal = '';
    } catch (error) {
      this.refusal = toErrorRecord(error).code;
      throw error;
    }
  }

  /** The kernel eventually writes back unsynced data. */
  #syncLater() {
    const process = this.#process;
    this.#world.after(this.#world.random.between(100, 3_000), () => {
      if (process === this.#process) this.disk.record.sync();
    });
  }
}

function fixed(answer: Input): Work {
  return { durable: false, finish: () => answer };
}

/** Turns an error into a failure response. */
function attempt(id: number, run: () => Work): Work {
  try {
    return run();
  } catch (error) {
    if (error instanceof Violation || error instanceof InvariantError) throw error;
    return fixed(toFailureInput(id, error));
  }
}

function isPeerRequest(request: CoreRequest): request is PeerRequest {
  return SERVICE[request.kind] === 'network';
}

function drawInput({ height, round, parentHash }: Extract<CoreRequest, { kind: 'prove' }>): Uint8Array {
  return electionInput({ networkId: NETWORK_ID, height, round, parentHash });
}
