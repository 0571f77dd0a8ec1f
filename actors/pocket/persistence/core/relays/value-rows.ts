import { toHex } from '#chain/encoding/hex.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { sessionRules } from '#chain/relays/session-rules.ts';
import { sessionWindows } from '#chain/relays/windows.ts';
import { type Delegator, decodeDelegator } from '#chain/state/delegation/delegator.ts';
import { isRecordTree, locateRecord, RECORD_KINDS, type RecordTree } from '#chain/state/records.ts';
import { decodeSessionStart, sessionKey } from '#chain/state/relays/session-start.ts';
import { decodeReplayGroup, replayGroupKey } from '#chain/state/replay-group.ts';
import type { StateValue } from '#chain/state/state-values.ts';
import type { ValueChange } from '../../protocol.ts';
import type { RelayLayer } from './layer.ts';

/** The expiry height of a value that stays until a block replaces or removes it: the maximum of a bigint column. */
const NEVER = 2n ** 63n - 1n;

/**
 * A row for a trie that has no table of its own. It holds its own expiry height, so removal needs no write. A value
 * whose expiry is not known in advance is removed by a row with an empty value.
 */
export interface ValueRow {
  readonly tree: 'session' | 'replay' | RecordTree;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The height of the block that removes it from the state. */
  readonly goneHeight: bigint;
  /** Saves decoding the value again, for the kinds of which a block has many. */
  readonly decoded?: StateValue;
}

/** @throws STATE_*, AMOUNT_INVALID */
export function valueRow(tree: 'session' | RecordTree, value: Uint8Array, rules: RelayRules): ValueRow {
  if (isRecordTree(tree)) return recordRow(tree, value);
  const session = decodeSessionStart(value);
  const { offsets } = sessionRules(session, rules);
  return { tree, key: sessionKey(session.height), value, goneHeight: sessionWindows(session, offsets).lastSettlement };
}

/** @throws STATE_*, AMOUNT_INVALID */
export function recordRow(tree: RecordTree, value: Uint8Array): ValueRow {
  if (tree === 'delegator') return delegatorRow(decodeDelegator(value), value);
  const { key, goneHeight } = locateRecord(tree, value);
  return { tree, key, value, goneHeight: goneHeight ?? NEVER };
}

function delegatorRow(delegator: Delegator, value: Uint8Array): ValueRow {
  const tree = 'delegator';
  return { tree, key: delegator.address, value, goneHeight: NEVER, decoded: { tree, delegator } };
}

/** @throws STATE_MALFORMED */
export function replayRow(value: Uint8Array): ValueRow {
  const { lastHeight } = decodeReplayGroup(value);
  const goneHeight = lastHeight === 0n || lastHeight >= NEVER ? NEVER : lastHeight + 1n;
  return { tree: 'replay', key: replayGroupKey(value), value, goneHeight };
}

/** The rows that remove those of a block's deleted values that do not expire by themselves. */
export function removalRows(values: readonly ValueChange[], height: bigint): ValueRow[] {
  return values.flatMap(({ tree, key, value }) =>
    value === null && isRecordTree(tree) && RECORD_KINDS[tree].goneHeight === undefined
      ? { tree, key, value: new Uint8Array(), goneHeight: height }
      : [],
  );
}

/** The rows that a block inserts. Its layer has the same values, decoded */
export function valueRows(values: readonly ValueChange[], { records }: RelayLayer, rules: RelayRules): ValueRow[] {
  const rows: ValueRow[] = [];
  for (const { tree, key, value } of values) {
    if (tree === 'params' || value === null) continue;
    if (tree === 'claim') {
      const claim = records.claim.get(toHex(key))!;
      rows.push({ tree, key, value, goneHeight: claim.settleHeight, decoded: { tree, claim } });
    } else if (tree === 'delegator') {
      rows.push({ tree, key, value, goneHeight: NEVER });
    } else rows.push(valueRow(tree, value, rules));
  }
  return rows;
}
