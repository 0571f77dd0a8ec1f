import type { NextLeader } from '#actors/pocket/utility/protocol.ts';
import { heightTraceId } from '#chain/blocks/trace.ts';
import { encodeConsensusMessage } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { certificatesToWitness } from '../core/commit/witness.ts';
import type { CoreRequest, Effect } from '../core/effect.ts';
import type { Input, TimerName } from '../core/input.ts';
import { getKnownBlock, isLeader, isViewOpen, type State } from '../core/state.ts';
import { isRequestPending } from '../core/step.ts';
import { beaconToContinue } from '../core/voting/leader.ts';
import { upcomingLeaders } from '../core/voting/schedule.ts';
import type { ConsensusContext } from './context.ts';
import type { Driver } from './driver.ts';
import type { EventPublisher } from './events.ts';
import type { Outbox } from './outbox.ts';
import type { Reporter } from './reporter.ts';
import { type Peers, retryWhileWanted, sendRequest, toFailureInput } from './requests.ts';
import type { SignerUpdates } from './signer-updates.ts';
import { submitEvidence } from './submit-evidence.ts';

/** The requests on the critical path of a block, with their `phase` label in the metrics. */
const TIMED_PHASES: Partial<Record<CoreRequest['kind'], string>> = {
  sign: 'sign',
  propose: 'propose',
  execute: 'execute',
  save: 'save',
  commit: 'commit_db',
};

interface EffectRunnerOptions {
  readonly context: ConsensusContext;
  readonly peers: Peers;
  readonly driver: Driver;
  readonly reporter: Reporter;
  readonly events: EventPublisher;
  readonly signerUpdates: SignerUpdates;
  readonly outbox: Outbox;
  /** Feeds a response or an expired timer back into the core. */
  input(input: Input): void;
  /** A snapshot may have replaced the chain. The core learns of it afterwards. */
  onRestored(): Promise<void>;
}

/** Performs the effects of the core: requests to other actors, messages to peers, timers and reports. */
export class EffectRunner {
  readonly #options: EffectRunnerOptions;
  readonly #timers = new Map<TimerName, () => void>();

  constructor(options: EffectRunnerOptions) {
    this.#options = options;
  }

  run(effects: readonly Effect[]): void {
    for (const effect of effects) this.#perform(effect);
  }

  cancelTimers(): void {
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
    this.#options.peers.beacons.reset();
  }

  #perform(effect: Effect) {
    const { context, peers, driver, reporter, events, signerUpdates, outbox } = this.#options;
    const { p2p } = peers;
    switch (effect.kind) {
      case 'ask':
        this.#request(effect.id, effect.ask).catch((error) => context.fail(error));
        return;
      case 'send':
      case 'remind':
        return outbox.send(driver.requireState(), effect);
      case 'broadcast':
        return outbox.broadcast(driver.requireState(), effect.message);
      case 'verified':
        return outbox.shareCertificate(effect.certificate);
      case 'forward':
        p2p.tell('forward', {
          author: effect.message.address,
          from: effect.from,
          message: encodeConsensusMessage(effect.message),
        });
        return;
      case 'accuse':
        p2p.tell('accuse', { address: effect.address, reason: effect.reason });
        return;
      case 'setTimer':
        return this.#setTimer(effect.timer, effect.token, effect.delayMs);
      case 'cancelTimer':
        this.#timers.get(effect.timer)?.();
        return;
      case 'evidence':
        submitEvidence(effect.evidence, {
          genesis: context.config.genesis,
          utility: peers.utility,
          persistence: peers.persistence,
          clock: context.clock,
          log: context.log,
          isWanted: (until) => !driver.isStopped && driver.requireState().height <= until,
        }).catch((error) => context.fail(error));
        return;
      case 'recognize':
        void signerUpdates.recognize(effect.message);
        return;
      case 'event':
        events.publish(effect.event);
        if (effect.event.kind === 'view') this.#prepareToLead();
        if (effect.event.kind === 'pruned') p2p.tell('seekPeers', {});
        return reporter.report(effect.event);
      case 'fatal':
        context.log.fatal({ code: effect.code, ...effect.data }, effect.message);
        context.fail(new CodedError(effect.code, effect.message, effect.data));
    }
  }

  /** If the block is requested at once, that effect comes later and cancels this. */
  #prepareToLead(): void {
    const { driver, peers } = this.#options;
    const state = driver.requireState();
    const previous = isViewOpen(state) && isLeader(state) && beaconToContinue(state);
    const { height, settings } = state;
    if (!previous) peers.beacons.reset();
    else
      peers.beacons.prepare({ proposer: settings.self, height, previous }, heightTraceId(settings.networkId, height));
  }

  async #request(id: number, ask: CoreRequest): Promise<void> {
    const { context, peers, driver, reporter, signerUpdates } = this.#options;
    const state = driver.requireState();
    const startNs = context.clock.monotonicNs();
    const isPending = () => driver.state === state && isRequestPending(state, id);
    const trace = heightTraceId(state.settings.networkId, state.height);
    const next = ask.kind === 'propose' || ask.kind === 'execute' ? nextLeaderOf(state) : undefined;
    const send = () => reporter.watchSigner(sendRequest(peers, id, ask, trace, next));
    const response = await retryWhileWanted(context.clock, isPending, send).catch((error) => toFailureInput(id, error));
    if (response?.kind === 'committed' && ask.kind === 'commit') {
      const { decided } = state;
      const first = decided && getKnownBlock(state, decided.qc.blockHash);
      const blocks = [...(first ? [{ header: first.block.header, certified: decided }] : []), ...ask.after];
      for (const qc of certificatesToWitness(state, blocks)) signerUpdates.witness(qc);
      await signerUpdates.onCommitted(blocks.map(({ header }) => header));
    }
    // After a failure too, because only the response may have been lost.
    if (ask.kind === 'restoreEnd') await this.#options.onRestored();
    if (response?.kind === 'signed') reporter.clearSignerError();
    if (!response || driver.state !== state) return;
    const phase = TIMED_PHASES[ask.kind];
    if (phase && response.kind !== 'failed') reporter.observePhase(phase, startNs);
    this.#options.input(response);
  }

  #setTimer(timer: TimerName, token: number, delayMs: number): void {
    const { context } = this.#options;
    this.#timers.get(timer)?.();
    const fire = () => {
      try {
        this.#options.input({ kind: 'timer', timer, token });
      } catch (error) {
        context.fail(error);
      }
    };
    this.#timers.set(timer, context.clock.after(delayMs, fire));
  }
}

/** Undefined under sortition, and for a node that the next block does not wait for. */
function nextLeaderOf(state: State): NextLeader | undefined {
  const proposer = state.isValidator && !state.catchup ? upcomingLeaders(state)[1] : undefined;
  return proposer && { proposer, isSelf: equalBytes(proposer, state.settings.self) };
}
