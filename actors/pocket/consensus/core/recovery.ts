import { verifiedHeader } from '../../chain/blocks/block.ts';
import { decodeQc } from '../../chain/consensus/consensus.ts';
import { equalBytes, toHex } from '../../chain/encoding/hex.ts';
import type { SafetyRecord } from '../../signer/protocol.ts';
import type { Effect } from './effect.ts';
import type { Input } from './input.ts';
import { newForwardingState } from './messages/forwarding-state.ts';
import type { VerifiedQc } from './rules.ts';
import { findPendingRequest, type KnownBlock, type Start, type State, type View } from './state.ts';
import { initialState, type StartResult, step } from './step.ts';

/** Fields that are not journaled: those rebuilt from the settings and the tip, the caches, and the effect buffer. */
type DerivedField =
  | 'settings'
  | 'rules'
  | 'selfHex'
  | 'voters'
  | 'validators'
  | 'leaders'
  | 'isValidator'
  | 'tip'
  | 'verified'
  | 'due'
  | 'out';

/** Fields that the journal stores under another key. */
type RenamedField = 'verificationsBySender' | 'forwarding' | 'ownMessages' | 'lastSignedPosition';

/** A block without its decoded form, which would nearly double the size of a checkpoint. */
type BareBlock = Omit<KnownBlock, 'block'>;

/** A checkpoint of the state, as plain data. The journal stores its field names, so they must not change. */
export interface Checkpoint extends Omit<State, DerivedField | RenamedField | 'blocks' | 'view'> {
  /** The hash of the parent of the current height. */
  readonly tipHash: Uint8Array;
  readonly blocks: ReadonlyMap<string, BareBlock>;
  readonly proofs: State['verificationsBySender'];
  readonly relay: Pick<State['forwarding'], 'wanted'>;
  readonly view: Omit<View, RenamedField | 'lead'> & {
    readonly said: View['ownMessages'];
    readonly place: View['lastSignedPosition'];
    readonly lead: Omit<View['lead'], 'block'> & { block: BareBlock | null };
  };
}

/** A journaled input. */
export interface JournaledInput {
  readonly nowMs: number;
  /** The state's `nextNumber` before the input. It reveals a replay that diverges. */
  readonly number: number;
  readonly input: Input;
}

/** The contents of a journal: a checkpoint and all later inputs, in order. */
export interface JournalContents {
  readonly memory: Checkpoint;
  readonly inputs: readonly JournaledInput[];
}

/**
 * Why a journal cannot be used.
 * - `other_tip`: it belongs to another height.
 * - `diverged`: the replay failed or produced a different state.
 * - `record_ahead`: the signer has signed something that the journal does not contain.
 */
export type RecoveryFailure = 'other_tip' | 'diverged' | 'record_ahead';

/** Takes a checkpoint. It shares objects with the state, so encode it before the next input. */
export function takeCheckpoint(s: State): Checkpoint {
  const { settings, rules, selfHex, voters, validators, leaders, isValidator, tip, verified, due, out, ...journaled } =
    s;
  const { verificationsBySender: proofs, forwarding, ...own } = journaled;
  const { lead, ownMessages: said, lastSignedPosition: place, ...rest } = s.view;
  const blocks = new Map([...s.blocks].map(([key, block]) => [key, bare(block)]));
  const view = { ...rest, said, place, lead: { ...lead, block: lead.block && bare(lead.block) } };
  // Validator sets come from the tip, and everything derived from them is rebuilt.
  const sync = { ...s.sync, set: null, setHash: null, snapshot: null };
  // Only the set of authors to forward is kept. The record of already forwarded messages is not needed.
  const relay = { wanted: forwarding.wanted, taken: new Map(), passed: new Map() };
  return { ...own, proofs, relay, sync, tipHash: tip.blockHash, blocks, view };
}

/**
 * Rebuilds the state of the previous incarnation by replaying its journal. The effects of replayed inputs have already
 * happened and are discarded. A final `recovered` input resumes whatever was in progress. The state takes ownership of
 * the objects in `past`.
 *
 * @param start as for `begin`. The journal must match its tip and contain everything that its record shows as signed.
 * @returns the state, or the reason why the journal cannot be used. In that case, call `begin` instead.
 */
export function recover(
  start: Start,
  past: JournalContents,
  nowMs: number,
): StartResult | { unfit: RecoveryFailure; error?: unknown } {
  if (!isOf(start.tip, past.memory.height, past.memory.tipHash)) return { unfit: 'other_tip' };
  try {
    const s = restored(start, past.memory);
    if (!replay(s, past.inputs)) return { unfit: 'diverged' };
    // The journal ends with a commit that the database has lost.
    if (!isOf(start.tip, s.height, s.tip.blockHash)) return { unfit: 'other_tip' };
    const order = compare(s, start.record);
    if (order === 'ahead') return { unfit: 'record_ahead' };
    const effects = step(s, { kind: 'recovered' }, nowMs);
    // The signer must learn that its record is stale before it is asked to sign again.
    return { state: s, effects: order === 'behind' ? [...recordBehind(s), ...effects] : effects };
  } catch (error) {
    return { unfit: 'diverged', error };
  }
}

function isOf(tip: Start['tip'], height: bigint, tipHash: Uint8Array): boolean {
  return tip.height + 1n === height && equalBytes(tip.blockHash, tipHash);
}

function bare({ block, ...rest }: KnownBlock): BareBlock {
  return rest;
}

function restored(start: Start, memory: Checkpoint): State {
  const { tipHash: _, proofs: verificationsBySender, relay, ...own } = memory;
  const forwarding = { ...newForwardingState(), wanted: relay.wanted };
  const { said: ownMessages, place: lastSignedPosition, ...rest } = memory.view;
  const revived = (block: BareBlock): KnownBlock => ({ ...block, block: { header: verifiedHeader(block.bytes) } });
  const blocks = new Map([...memory.blocks].map(([key, block]) => [key, revived(block)]));
  const led = memory.view.lead.block;
  const lead = { ...memory.view.lead, block: led && (blocks.get(toHex(led.hash)) ?? revived(led)) };
  const view = { ...rest, ownMessages, lastSignedPosition, lead };
  return { ...initialState(start, memory.nowMs), ...own, verificationsBySender, forwarding, blocks, view };
}

/** Returns false if the replay diverges from the recorded run or hits a fatal error. */
function replay(s: State, inputs: readonly JournaledInput[]): boolean {
  return inputs.every(({ nowMs, number, input }) => {
    if (s.nextNumber !== number && input.kind !== 'recovered') return false;
    return step(s, input, nowMs).every(({ kind }) => kind !== 'fatal');
  });
}

/**
 * Compares the signer's record with the replayed state.
 * - `ahead`: the end of the journal is lost. The signer would refuse this state's messages for the rest of the view.
 * - `behind`: the record is an old copy, because a signature is durable in the record before it reaches the journal.
 *   The signer is shown the missing message and stops signing.
 */
function compare(s: State, record: SafetyRecord): 'ahead' | 'behind' | 'equal' {
  const lastOwn = lastOwnMessage(s);
  const { round } = s.view;
  if (record.height > s.height || (record.height === s.height && record.round > round)) return 'ahead';
  if (record.height < s.height) return lastOwn ? 'behind' : 'equal';
  if (!holds(s.prepareQc, record.prepareQc) || !holds(s.lockedQc, record.lockedQc)) return 'ahead';
  if (record.round < round) return lastOwn ? 'behind' : 'equal';
  // The message was signed but the response was lost. A repeated request returns the same signature.
  if (record.step === findPendingRequest(s, 'sign')?.request.step) return 'equal';
  const step = lastOwn?.step ?? 0;
  return record.step > step ? 'ahead' : record.step < step ? 'behind' : 'equal';
}

function lastOwnMessage(s: State) {
  return [...s.view.ownMessages.values()].findLast((message) => message !== null);
}

/** True if `own` is the recorded certificate or one of a later round. */
function holds(own: VerifiedQc | null, recorded: Uint8Array | null): boolean {
  if (!recorded) return true;
  return own !== null && (equalBytes(own.bytes, recorded) || own.qc.round > decodeQc(recorded).round);
}

function recordBehind(s: State): Effect[] {
  const message = lastOwnMessage(s);
  if (!message) return [];
  const { height, round, step } = message;
  return [
    { kind: 'recognize', message },
    { kind: 'event', event: { kind: 'recordBehind', height, round, step } },
  ];
}
