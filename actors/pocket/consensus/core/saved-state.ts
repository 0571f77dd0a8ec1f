import { verifiedHeader } from '../../chain/blocks/block.ts';
import type { ConsensusMessage } from '../../chain/consensus/consensus.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { newForwardingState } from './messages/forwarding-state.ts';
import type { VerifiedQc } from './rules.ts';
import type { KnownBlock, Lead, Start, State, View } from './state.ts';
import { initialState } from './step.ts';
import { SNAPSHOT_WRITES } from './sync/snapshot.ts';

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

/** A block without its decoded form, which would nearly double the size of a saved state. */
interface SavedBlock extends Pick<KnownBlock, 'hash' | 'bytes'> {
  readonly executed: boolean;
  readonly isSaved?: boolean;
}

interface SavedLead {
  readonly plan: { readonly kind: 'fresh' } | { readonly kind: 'again'; readonly prepareQc: VerifiedQc } | null;
  readonly quorumMs: number | null;
  readonly dueMs: number | null;
  readonly block: SavedBlock | null;
}

interface SavedView extends Omit<View, 'phase' | 'ownMessages' | 'lastSignedPosition' | 'lead'> {
  readonly started: boolean;
  readonly timed: boolean;
  readonly said: View['ownMessages'];
  readonly place: View['lastSignedPosition'];
  readonly lead: SavedLead;
}

/** Fields that the journal stores under another key or in another form. */
type ConvertedField = 'verificationsBySender' | 'forwarding' | 'lastDecide' | 'blocks' | 'view';

/** The state as plain data, with which a journal begins. Its field names are stored, so they must not change. */
export interface SavedState extends Omit<State, DerivedField | ConvertedField> {
  /** The hash of the parent of the current height. */
  readonly tipHash: Uint8Array;
  readonly proofs: State['verificationsBySender'];
  /** Only the authors to forward are kept. The record of already forwarded messages is not needed. */
  readonly relay: Pick<State['forwarding'], 'wanted'>;
  readonly lastDecide: ConsensusMessage | null;
  readonly owesDecide: boolean;
  readonly blocks: ReadonlyMap<string, SavedBlock>;
  readonly view: SavedView;
}

/** The result shares objects with the state, so encode it before the next input. */
export function saveState(s: State): SavedState {
  const { settings, rules, selfHex, voters, validators, leaders, isValidator, tip, verified, due, out, ...journaled } =
    s;
  const { verificationsBySender, forwarding, lastDecide, ...rest } = journaled;
  return {
    ...rest,
    tipHash: tip.blockHash,
    proofs: verificationsBySender,
    relay: { wanted: forwarding.wanted },
    lastDecide: lastDecide.kind === 'sent' ? lastDecide.message : null,
    owesDecide: lastDecide.kind === 'owed',
    blocks: new Map([...s.blocks].map(([key, block]) => [key, saveBlock(block)])),
    view: saveView(s.view),
    // Validator sets come from the tip, and everything derived from them is rebuilt.
    sync: { ...s.sync, set: null, setHash: null, snapshot: null },
    asks: new Map([...s.asks].filter(([, { kind }]) => !SNAPSHOT_WRITES.includes(kind))),
  };
}

/** The state takes ownership of the objects in `saved`. */
export function restoreState(start: Start, saved: SavedState): State {
  const { tipHash: _, proofs, relay, lastDecide, owesDecide, ...rest } = saved;
  const blocks = new Map([...saved.blocks].map(([key, block]) => [key, restoreBlock(block)]));
  return {
    ...initialState(start, saved.nowMs),
    ...rest,
    verificationsBySender: proofs,
    forwarding: { ...newForwardingState(), wanted: relay.wanted },
    lastDecide: lastDecide ? { kind: 'sent', message: lastDecide } : { kind: owesDecide ? 'owed' : 'none' },
    blocks,
    view: restoreView(saved.view, blocks),
  };
}

function saveBlock({ hash, bytes, stage }: KnownBlock): SavedBlock {
  return { hash, bytes, executed: stage !== 'received', isSaved: stage === 'saved' };
}

function restoreBlock({ hash, bytes, executed, isSaved }: SavedBlock): KnownBlock {
  const stage = !executed ? 'received' : isSaved ? 'saved' : 'executed';
  return { hash, bytes, block: { header: verifiedHeader(bytes) }, stage };
}

function saveView({ phase, ownMessages: said, lastSignedPosition: place, lead, ...rest }: View): SavedView {
  return { ...rest, started: phase !== 'idle', timed: phase === 'timed', said, place, lead: saveLead(lead) };
}

function restoreView({ started, timed, said, place, lead, ...rest }: SavedView, blocks: State['blocks']): View {
  const phase = !started ? 'idle' : timed ? 'timed' : 'gathering';
  return { ...rest, phase, ownMessages: said, lastSignedPosition: place, lead: restoreLead(lead, blocks) };
}

function saveLead(lead: Lead): SavedLead {
  if (lead.kind === 'unplanned') return { plan: null, quorumMs: null, dueMs: null, block: null };
  const plan: SavedLead['plan'] = lead.prepareQc ? { kind: 'again', prepareQc: lead.prepareQc } : { kind: 'fresh' };
  if (lead.kind === 'planned') return { plan, quorumMs: lead.quorumMs, dueMs: lead.dueMs, block: null };
  return { plan, quorumMs: null, dueMs: null, block: saveBlock(lead.block) };
}

function restoreLead({ plan, quorumMs, dueMs, block }: SavedLead, blocks: State['blocks']): Lead {
  const prepareQc = plan?.kind === 'again' ? plan.prepareQc : null;
  if (block) return { kind: 'ready', prepareQc, block: blocks.get(toHex(block.hash)) ?? restoreBlock(block) };
  return quorumMs === null ? { kind: 'unplanned' } : { kind: 'planned', prepareQc, quorumMs, dueMs };
}
