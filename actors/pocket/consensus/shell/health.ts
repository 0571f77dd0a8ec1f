import { isQuorumOf } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { describeHalt, describeSilence, describeWait } from '../core/halt.ts';
import { isLeader, type State } from '../core/state.ts';
import { findMissingBlock, type MissingBlock } from '../core/sync/pruned.ts';
import { getSyncStatus, isSyncing } from '../core/sync/sync.ts';
import { stuckTipAgeMs } from '../core/sync/tip-age.ts';
import type { ConsensusState } from '../protocol.ts';
import type { ConsensusContext } from './context.ts';
import type { Reachability } from './reachability.ts';
import type { Reporter } from './reporter.ts';
import type { RoleKeeper } from './role-keeper.ts';
import { TransactionWait } from './transaction-wait.ts';
import { UptimeMonitor } from './uptime-monitor.ts';

/** How often to check that blocks are being committed. */
const STALL_CHECK_MS = 60_000;

type Roles = Pick<RoleKeeper, 'current' | 'fault'>;

function describeMissingBlock(missing: MissingBlock | null): string {
  if (missing === null) return '';
  const cause = missing.keepsHistory
    ? 'this node keeps its history and uses no snapshot'
    : 'no snapshot can be used yet';
  return `the peers have blocks from ${missing.earliest} on but not block ${missing.height}, and ${cause}`;
}

/** Answers the `state` request, and logs a lost quorum or a stalled chain. */
export class HealthMonitor {
  readonly uptime: UptimeMonitor;
  readonly #context: ConsensusContext;
  readonly #reporter: Reporter;
  readonly #reachability: Reachability;
  readonly #roles: Roles;
  readonly #wait: TransactionWait;
  #cancelStallCheck = (): void => undefined;

  constructor(context: ConsensusContext, reporter: Reporter, reachability: Reachability, roles: Roles) {
    this.#context = context;
    this.#reporter = reporter;
    this.#reachability = reachability;
    const { clock, log, config } = context;
    this.#wait = new TransactionWait(clock);
    this.uptime = new UptimeMonitor({ clock, log, metrics: reporter.metrics, resendMs: config.consensus.resend_ms });
    this.#roles = roles;
  }

  /** Logs a warning once a minute while the chain is stalled. */
  start(): void {
    const { clock, config } = this.#context;
    this.#cancelStallCheck = clock.after(STALL_CHECK_MS, () => {
      if (!config.consensus.manual) this.#reporter.reportStall(config.genesis.emptyBlockInterval_ms);
      this.#reporter.clockMonitor.check();
      this.start();
    });
  }

  stop(): void {
    this.#cancelStallCheck();
  }

  /** Call after each input of the core. */
  observe(state: State): void {
    this.#wait.observe(state);
    this.uptime.afterInput(state);
    // A quorum can return through forwarded messages, without a change of the peers.
    if (state.mempool > 0 && !this.#wait.hasQuorum) this.#updateQuorum(state);
  }

  /** Only a validator needs to reach a quorum of validators. */
  checkQuorum(state: State | null): void {
    if (!state) return;
    const hasQuorum = this.#updateQuorum(state);
    if (!state.isValidator) return;
    const fields = { peers: this.#reachability.connected.length, validators: state.validators.list.length };
    this.#reporter.quorum(hasQuorum, fields);
  }

  describe(state: State): ConsensusState {
    const { height, view, manual, isValidator, validators, settings } = state;
    // A validator that is a quorum by itself decides blocks without peers, and cannot fall behind.
    const isOwnQuorum = isValidator && isQuorumOf(validators, [{ address: settings.self }]);
    // In manual mode, blocks are produced on demand.
    const stalledSeconds = manual
      ? 0
      : this.#reporter.stalledSeconds(settings.emptyBlockIntervalMs, stuckTipAgeMs(state));
    const quorum = this.#updateQuorum(state);
    return {
      height,
      round: view.round,
      step: view.step,
      leader: toHex(view.leader.address),
      isLeader: isLeader(state),
      manual,
      syncing: isSyncing(state),
      quorum,
      sync: getSyncStatus(state),
      // A full node never requests a signature, so it would not notice that the signer has recovered.
      signer: (isValidator ? this.#reporter.signerFault : null) ?? this.#roles.fault,
      role: this.#roles.current,
      stalledSeconds,
      aloneSeconds: isOwnQuorum ? 0 : this.#reporter.aloneSeconds,
      missingBlock: describeMissingBlock(findMissingBlock(state)),
      clockErrorMs: this.#reporter.clockMonitor.check(),
      halt:
        stalledSeconds > 0
          ? describeHalt(state)
          : (describeWait(state, this.#wait.overdueSeconds) ?? describeSilence(state)),
      uptime: this.uptime.uptime,
    };
  }

  /** A full node needs only one peer that has the blocks. @returns true if this node reaches all that it needs */
  #updateQuorum({ isValidator, validators, settings }: State): boolean {
    const hasQuorum = !isValidator || this.#reachability.hasQuorum(validators, settings.self);
    this.#wait.setQuorum(hasQuorum);
    return hasQuorum;
  }
}
