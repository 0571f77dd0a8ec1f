import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { RandomSource } from '../kit/random-source.ts';
import type { BrokenRuleName } from './broken-rules.ts';
import { STRATEGIES, STRATEGY_NAMES, type StrategyName } from './strategies.ts';
import { TACTIC_NAMES, type TacticName } from './tactics/tactics.ts';
import { SESSION_BLOCKS } from './world/genesis.ts';

/** Everything that determines a run. */
export interface Scenario {
  readonly seed: number;
  readonly strategy: StrategyName;
  readonly tactics: readonly TacticName[];
  readonly blocks: number;
  readonly protocolVersion: number;
  /** The chain begins at version `upgradeFrom`, and reaches `protocolVersion` at UPGRADE_HEIGHT. */
  readonly upgrades: boolean;
  readonly upgradeFrom: number;
  readonly rules: BrokenRuleName | null;
}

/** The seed chooses what is undefined. */
export type Choices = { readonly [K in Exclude<keyof Scenario, 'seed'>]?: Scenario[K] | undefined };

/** The first session start. Until then, a takeover of version 4 cannot get anyone slashed or fined. */
export const UPGRADE_HEIGHT = SESSION_BLOCKS;
/** Coprime to the number of strategies, so that every strategy meets the upgrade. */
const UPGRADE_EVERY = 5;
/** Coprime to both, for the same reason. */
const LONG_EVERY = 7;

export function scenarioOf(seed: number, choices: Choices = {}): Scenario {
  const {
    strategy = STRATEGY_NAMES.at((seed - 1) % STRATEGY_NAMES.length)!,
    protocolVersion = LATEST_VERSION,
    rules = null,
  } = choices;
  const { upgrades = protocolVersion > 4 && seed % UPGRADE_EVERY === 0 } = choices;
  const { tactics, extras = [], blocks } = STRATEGIES[strategy];
  const random = RandomSource.of(seed, 'extras');
  const chosen = choices.tactics ?? [...tactics, ...extras.filter(() => random.happens(0.5))];
  return {
    seed,
    strategy,
    tactics: TACTIC_NAMES.filter((name) => chosen.includes(name)),
    blocks: choices.blocks ?? blocks[seed % LONG_EVERY === 0 ? 1 : 0] + (upgrades ? Number(UPGRADE_HEIGHT) : 0),
    protocolVersion,
    upgrades,
    upgradeFrom: choices.upgradeFrom ?? (protocolVersion > 5 && seed % (2 * UPGRADE_EVERY) === 0 ? 5 : 4),
    rules,
  };
}
