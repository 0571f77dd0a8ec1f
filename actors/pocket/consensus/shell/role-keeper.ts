import type { NodeReport, Role, SafetyRecord, SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import { countNodes, describeStandbys, HANDOVER_WAIT_MS, REPORT_MS } from '#actors/pocket/signer/protocol.ts';
import type { HealthCause } from '#api/health-reason.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { Input } from '../core/input.ts';
import { describeProgress, describeStart, findRoleChange } from '../core/standby.ts';
import type { State } from '../core/state.ts';
import type { ConsensusContext } from './context.ts';
import type { Driver } from './driver.ts';
import type { Reachability } from './reachability.ts';

/** A signer's only node reports just to learn that the signer has been given a second one. */
const SOLE_REPORT_MS = 1_000;
/** The signer's wait for a gap between heights, and a few reports. */
const HANDOVER_TIMEOUT_MS = HANDOVER_WAIT_MS + 3_000;

interface RoleKeeperOptions {
  readonly context: Pick<ConsensusContext, 'clock' | 'log' | 'fail'>;
  readonly signer: Peer<SignerProtocol>;
  readonly driver: Driver;
  readonly reachability: Reachability;
  input(input: Input): void;
}

/** Reports this node's progress to a remote signer, and makes the core active or a standby as the signer responds. */
export class RoleKeeper {
  readonly #options: RoleKeeperOptions;
  /** The signer's last response. Null with a local key, and before the first response. */
  #role: Role | null = null;
  /** Why the last report failed. */
  #failure: HealthCause | null = null;
  /** The term whose record the core has. */
  #term = 0;
  #isLocal = false;
  #isReporting = false;
  #reportedHeight = 0n;
  #cancelTimer = (): void => undefined;
  /** The handover under way. `done` takes the first height that this node does not sign. */
  #handover: { readonly result: Promise<bigint>; done(height: bigint): void } | null = null;

  constructor(options: RoleKeeperOptions) {
    this.#options = options;
  }

  /** Null unless the signer allows several nodes. */
  get role(): Role | null {
    return this.#role && countNodes(this.#role) > 1 ? this.#role : null;
  }

  /** Like `role`, but null while the signer does not respond, because it may have moved on. */
  get current(): Role | null {
    return this.#failure === null ? this.role : null;
  }

  /** What keeps the key from signing through any node, as far as the reports show. */
  get fault(): HealthCause | null {
    const { role } = this;
    if (role === null) return null;
    if (this.#failure !== null || role.nodes.active > 0) return this.#failure;
    return { code: 'SIGNER_NO_ACTIVE_NODE', detail: `no node can sign: ${describeStandbys(role)}` };
  }

  /**
   * The first report, for a core that is about to start at this height. If the signer is unreachable, the core starts
   * as it last was: the signer refuses a node that is mistaken.
   * @returns the record too, if another node may have changed it
   */
  async join(height: bigint): Promise<{ isStandby: boolean; record?: SafetyRecord }> {
    const answer = await this.#report(describeStart(height), false, 0);
    this.#term = answer?.term ?? 0;
    this.#schedule();
    return { isStandby: this.#role?.term === 0, ...(answer?.record && { record: answer.record }) };
  }

  stop(): void {
    this.#cancelTimer();
  }

  /** Call after each input. A handover takes place when a standby reports a new height. */
  observe({ height }: State): void {
    if (height !== this.#reportedHeight && this.role !== null) this.#poll();
  }

  /**
   * Makes this node a standby.
   * @returns the height at which another node took over, or null if this one already was a standby
   * @throws SIGNER_NO_STANDBY, SIGNER_UNREACHABLE, SIGNER_NO_ACTIVE_NODE
   */
  async handOver(): Promise<bigint | null> {
    this.#options.driver.requireState();
    const { role } = this;
    const fault = this.#role === null ? this.#failure : this.fault;
    if (fault !== null) throw new CodedError(fault.code, fault.detail);
    if (role === null) {
      throw new CodedError(
        'SIGNER_NO_STANDBY',
        'This validator has no standby. It needs a second node, and a remote signer that lists both in --allow.',
      );
    }
    if (role.term === 0) return null;
    if (role.nodes.ready === 0) throw noStandbyError(role);
    return this.#handover?.result ?? this.#beginHandover(role);
  }

  #beginHandover(role: Role): Promise<bigint> {
    let done!: (height: bigint) => void;
    const result = new Promise<bigint>((resolve, reject) => {
      const cancel = this.#options.context.clock.after(HANDOVER_TIMEOUT_MS, () => {
        this.#handover = null;
        reject(noStandbyError(this.role ?? role));
      });
      done = (height) => {
        cancel();
        this.#handover = null;
        resolve(height);
      };
    });
    this.#handover = { result, done };
    this.#poll();
    return result;
  }

  #schedule(): void {
    const { context, driver } = this.#options;
    this.#cancelTimer();
    if (this.#isLocal || driver.isStopped) return;
    this.#cancelTimer = context.clock.after(this.role ? REPORT_MS : SOLE_REPORT_MS, () => this.#poll());
  }

  #poll(): void {
    if (this.#isReporting) return;
    this.#isReporting = true;
    this.#followRole().then(
      () => {
        const { state } = this.#options.driver;
        this.#isReporting = false;
        this.#schedule();
        if (state) this.observe(state);
      },
      (error) => this.#options.context.fail(error),
    );
  }

  async #followRole(): Promise<void> {
    const { context, driver, reachability, input } = this.#options;
    const { state } = driver;
    if (!state) return;
    const isLinked = reachability.hasQuorum(state.validators, state.settings.self);
    const report = { ...describeProgress(state, isLinked), wantsHandover: this.#handover !== null };
    this.#reportedHeight = state.height;
    const answer = await this.#report(report, state.isStandby, this.#term);
    if (answer === null || driver.state !== state) return;
    this.#term = answer.term;
    const { height, isStandby } = state;
    if (answer.record) {
      if (isStandby) context.log.info({ height }, 'this node is now active: it signs for the validator');
      input({ kind: 'takeOver', record: answer.record });
    } else if (answer.term === 0 && !isStandby) {
      const level = this.#handover ? 'info' : 'warn';
      context.log[level]({ height }, 'this node is now a standby: the signer serves another node');
      input({ kind: 'standBy' });
    }
    if (answer.commitQc) input({ kind: 'missedDecision', commitQc: answer.commitQc });
    if (answer.term === 0) this.#handover?.done(height);
  }

  /** @returns null if the key is local, or the signer did not respond */
  async #report(
    report: NodeReport,
    isStandby: boolean,
    knownTerm: number,
  ): Promise<{ term: number; record: SafetyRecord | null; commitQc: Uint8Array | undefined } | null> {
    const { signer } = this.#options;
    try {
      const { role, commitQc } = await signer.ask('report', report);
      this.#role = role;
      this.#isLocal = role === null;
      const needsRecord = role !== null && findRoleChange(isStandby, knownTerm, role) === 'takeOver';
      const record = needsRecord ? await signer.ask('record', {}) : null;
      this.#failure = null;
      return role && { term: role.term, record, commitQc };
    } catch (error) {
      const { code, message } = toErrorRecord(error);
      this.#failure = { code, detail: message };
      return null;
    }
  }
}

function noStandbyError(role: Role): CodedError {
  return new CodedError(
    'SIGNER_STANDBY_NOT_READY',
    `No standby is ready to take over (${describeStandbys(role)}), so this node stays active. Run \`potoroo status\` on the standby.`,
  );
}
