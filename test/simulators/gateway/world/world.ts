import type { Check, Facts } from '../oracle/history.ts';
import { Oracle } from '../oracle/oracle.ts';
import { Backend } from './backend.ts';
import { Environment, type Tracer } from './environment.ts';
import { Gateway } from './gateway.ts';
import type { WorldSettings } from './settings.ts';

const RECOVERY_MS = 60_000;

export interface Violation {
  readonly check: Check;
  readonly message: string;
  readonly atMs: number;
}

/** A chain, its backends and the gateways in front of them. */
export class World extends Environment {
  readonly violations: Violation[] = [];
  readonly servicers: readonly Backend[];
  readonly fallback: Backend;
  /** The backends for which a fault is scheduled, other than a harmless one. */
  readonly faulty = new Set<Backend>();
  readonly facts: Facts;
  readonly oracle: Oracle;
  readonly gateways: Gateway[];
  /** Clients send nothing before this time. */
  idleUntilMs = 0;

  constructor(scenario: WorldSettings, tracer?: Tracer) {
    super(scenario, tracer);
    this.servicers = Array.from({ length: scenario.backends }, (_, i) => new Backend(this, i));
    this.fallback = new Backend(this, scenario.backends);
    this.facts = this.#gatherFacts();
    this.oracle = new Oracle(this.facts);
    this.gateways = Array.from({ length: scenario.gateways }, (_, i) => new Gateway(this, i));
  }

  report(check: Check, message: string, atMs = this.clock.monotonicMs()): void {
    this.trace?.(`VIOLATION of ${check} at ${atMs}: ${message}`);
    this.violations.push({ check, message, atMs });
  }

  restart(index: number): void {
    this.gateways[index]!.stop();
    this.gateways[index] = new Gateway(this, index);
  }

  pauseClients(durationMs: number): void {
    this.idleUntilMs = this.clock.monotonicMs() + durationMs;
  }

  /** After each timer, all promises settle: a tick that a microtask requests runs when no microtask is left. */
  async runUntil(isDone: () => boolean): Promise<void> {
    do await new Promise((resolve) => process.nextTick(resolve));
    while (!isDone() && this.clock.step());
  }

  #gatherFacts(): Facts {
    const { blockMs, profile, faults } = this.scenario;
    return {
      tree: this.chain,
      records: this.records,
      blockMs,
      mustProgress: profile !== 'chaos',
      recoveredMs: profile === 'steady' ? 0 : this.faultsMs + RECOVERY_MS,
      roundTripMs: this.roundTripMs,
      hasPrunedNodes: faults.includes('pruned'),
      unsealedHash: this.unsealedHash,
      syncAllowance: this.syncAllowance,
      listBackends: () =>
        this.sessions
          .cached()
          .servicers.map((one) => ({ owner: one.output_addr[0]!, ...this.servicers[one.address[0]!]!.state })),
      nowMs: () => this.clock.monotonicMs(),
      report: (check, message) => this.report(check, message),
    };
  }
}
