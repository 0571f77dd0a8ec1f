/** Tests the contract of docs/reference/actors.md through the public exports. */
import { describe, it } from 'node:test';
import { checkHanging, checkPoison } from './calls/blame.ts';
import { checkThrowing } from './calls/throwing.ts';
import { checkValues } from './calls/values.ts';
import { checkKills } from './kills/run.ts';
import type { Mode } from './library.ts';
import { checkPools, checkPoolUnderFaults } from './pools/run.ts';
import { checkPromptness } from './promptness.ts';
import { checkSchedules } from './schedules/run.ts';

/** The numbers of arbitrary cases. */
interface Size {
  readonly values: number;
  readonly poisons: number;
  readonly schedules: number;
  readonly pools: number;
  /** Adds floods and all fixed examples. */
  readonly isThorough: boolean;
}

export function describeContract(mode: Mode, { isThorough, ...runs }: Size): void {
  describe(`the actor contract on ${mode}`, () => {
    it('delivers a value like structuredClone, or fails that call', () => checkValues(mode, runs.values, isThorough));
    it('keeps whatever a handler throws', () => checkThrowing(mode, runs.values));
    it('handles or reports every message of a schedule', () => checkSchedules(mode, runs.schedules, isThorough));
    it('runs each job of a pool at most once, or reports it', () => checkPools(mode, runs.pools));
    it('ends a handler that hangs', () => checkHanging(mode));
    it('refuses only a message that crashed twice', () => checkPoison(mode, runs.poisons, isThorough));
    if (mode !== 'real threads') return;
    it('sends while its thread goes on computing', () => checkPromptness());
    it('keeps messages whole and in order while threads are killed', () => checkKills(10));
  });
}

/** `describeContract` has the rules about many calls. */
export function describePoolContract(): void {
  describe('the actor contract on a pool', () => {
    it('delivers a value like structuredClone, or fails that call', () => checkValues('a pool', 20, true));
    it('keeps whatever a handler throws', () => checkThrowing('a pool', 20));
    it('refuses only a message that crashed an instance twice', () => checkPoison('a pool', 1, false));
    it('sends while its thread goes on computing', () => checkPromptness({ size: 1 }));
    it('fails only the faulty jobs of 10,000, and restarts only their instances', checkPoolUnderFaults);
  });
}
