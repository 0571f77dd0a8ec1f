import type { RelayRules } from '../../../chain/relays/relay-rules.ts';
import { sessionRules } from '../../../chain/relays/session-rules.ts';
import { sessionWindows } from '../../../chain/relays/windows.ts';
import { claimKey, decodeClaim } from '../../../chain/state/claim.ts';
import { decodeSessionStart, sessionKey } from '../../../chain/state/session-start.ts';
import type { ValueChange } from '../../protocol.ts';

/** A row for a trie that has no table of its own. It holds its own expiry height, so removal needs no write. */
export interface ValueRow {
  readonly tree: 'session' | 'claim';
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The height of the block that removes it from the state. */
  readonly goneHeight: bigint;
}

/** @throws STATE_*, AMOUNT_INVALID */
export function valueRow(tree: ValueRow['tree'], value: Uint8Array, rules: RelayRules): ValueRow {
  if (tree === 'claim') {
    const claim = decodeClaim(value);
    return { tree, key: claimKey(claim), value, goneHeight: claim.settleHeight };
  }
  const session = decodeSessionStart(value);
  const { offsets } = sessionRules(session, rules);
  return { tree, key: sessionKey(session.height), value, goneHeight: sessionWindows(session, offsets).lastSettlement };
}

/** The rows that a block inserts. */
export function valueRows(values: readonly ValueChange[], rules: RelayRules): ValueRow[] {
  return values.flatMap(({ tree, value }) => (tree === 'params' || value === null ? [] : valueRow(tree, value, rules)));
}
