import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import type { Random } from '#runtime/random.ts';
import type { Settings } from './core/settings.ts';
import type { GatewayMetrics } from './metrics.ts';
import type { Decision } from './tracker/core/rules.ts';

/** What the path of a call tells and asks the checks of `gateway local`. Other services and servicers are ignored. */
export interface OwnUrlObserver {
  /** How often a URL was found to have left the chain. Answers from before then must not be reused. */
  readonly chainChanges: number;
  /** The servicer's URL, without secrets. */
  nameOf(service: string, servicer: string): string | undefined;
  /** True if the checks keep calls away from the servicer. */
  isWithheld(service: string, servicer: string): boolean;
  /** If no URL gets calls, checks them all again, and resolves when that is done. */
  awaitRecovery(service: string): Promise<void> | undefined;
  /** Call this before every send. Undefined means go ahead. Otherwise it resolves with whether the URL may get the call. */
  awaitIdentity(service: string, servicer: string): Promise<boolean> | undefined;
  /** The last open connection for calls has ended, or one was refused. The URL must show its chain again. */
  noteDisconnected(service: string, servicer: string): void;
  /** A client's call got status 429 or 503 with this `Retry-After`. */
  noteRetryAfter(service: string, servicer: string, header: string): void;
  noteCall(service: string, servicer: string, isServed: boolean): void;
  noteHeight(service: string, servicer: string, height: bigint | undefined): void;
  noteFailure(service: string, servicer: string, code: string): void;
}

/** What every component of a running gateway receives. */
export interface CommonOptions {
  readonly settings: Settings;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly ownUrls?: OwnUrlObserver | undefined;
  /** Called for each verified answer. The simulator counts and traces the rules with it. */
  readonly onDecision?: ((decision: Decision) => void) | undefined;
}
