import { type RelayRules, readRelayRules } from '#chain/relays/relay-rules.ts';
import { type SessionWindows, sessionWindows } from '#chain/relays/windows.ts';

/** The chain's current height and parameters. */
export interface ChainTip {
  readonly height: bigint;
  readonly params: ReadonlyMap<string, string>;
  /** The rules that a session began with. For a session that is no longer known, the current ones are assumed. */
  sessionRules?(height: bigint): RelayRules | undefined;
}

export interface SessionTerms {
  readonly rules: RelayRules;
  readonly windows: SessionWindows;
}

/** Returns a function that gives the rules and the windows of the session that starts at a height. */
export function termsFinder(tip: ChainTip): (height: bigint) => SessionTerms {
  const current = readRelayRules(tip.params, 0n);
  return (height) => {
    const rules = tip.sessionRules?.(height) ?? current;
    return { rules, windows: sessionWindows({ height, blocks: rules.blocksPerSession }, rules.offsets) };
  };
}
