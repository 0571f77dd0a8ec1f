import type { Rule } from '#actors/pocket/gateway/tracker/core/rules.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { BackendRecords, type Call } from '../oracle/history.ts';
import { Chain } from './chain.ts';
import { DIALECTS, type Dialect } from './dialects.ts';
import { Sessions } from './sessions.ts';
import type { WorldSettings } from './settings.ts';
import { modelValkey } from './valkey.ts';

export type Tracer = (atMs: number, event: string) => void;

/** How often each rule of the tracker has decided. */
export type Decisions = Partial<Record<Rule, number>>;

/** What all backends and gateways of a run share. Its virtual clock starts at 0. */
export class Environment {
  readonly clock = new VirtualClock();
  readonly records = new BackendRecords();
  readonly decisions: Decisions = {};
  readonly valkey = modelValkey(this.clock);
  readonly scenario: WorldSettings;
  readonly trace: ((event: string) => void) | undefined;
  readonly dialect: Dialect;
  /** When the last fault ends. */
  readonly faultsMs: number;
  /** The longest one of a healthy backend. */
  readonly roundTripMs: number;
  /** The part of a delay that varies. */
  readonly jitter: number;
  readonly syncAllowance: number;
  readonly unsealedHash: string | undefined;
  readonly chain: Chain;
  readonly sessions: Sessions;
  /** Called when a backend has answered `eth_getLogs`. */
  onRange: (() => void) | undefined;

  constructor(scenario: WorldSettings, tracer?: Tracer) {
    const { blockMs, faults } = scenario;
    this.scenario = scenario;
    this.trace = tracer && ((event) => tracer(this.clock.monotonicMs(), event));
    this.dialect = DIALECTS[scenario.chain];
    const random = this.random('world');
    this.faultsMs = Math.min(48_000, 8_000 + 6 * blockMs) * random.pick([1, 1, 1, 2]);
    this.roundTripMs = random.pick([2, 30, 150, 700]);
    this.jitter = this.random('jitter').pick([2 / 3, 2 / 3, 0.1]);
    this.syncAllowance = random.pick(scenario.profile === 'direct' ? [5] : [2, 5, 5]);
    this.unsealedHash = faults.includes('unsealed') ? random.pick(['0x', '0xf1a5']).padEnd(66, '0') : undefined;
    this.chain = new Chain(this.clock, scenario);
    this.chain.listeners.add(() => this.trace?.(`head ${this.chain.head.number} ${this.chain.head.hash}`));
    this.sessions = new Sessions(scenario);
  }

  random(purpose: string): RandomSource {
    return RandomSource.of(this.scenario.seed, purpose);
  }

  /** Records that the responses to these calls have reached a gateway. */
  markReported(calls: readonly Call[]): void {
    for (const { method, params } of calls) {
      const run = method === this.dialect.write ? this.records.writes.get(params[0])?.at(-1) : undefined;
      if (run !== undefined) run.isReported = true;
    }
  }
}
