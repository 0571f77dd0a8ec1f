import { verifiedHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { newForwardingState } from './messages/forwarding-state.ts';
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
  | 'isStandby'
  | 'isValidator'
  | 'tip'
  | 'verified'
  | 'verifiedVotes'
  | 'due'
  | 'out';

/** A block without its decoded form, which would nearly double the size of a saved state. */
type SavedBlock = Omit<KnownBlock, 'block'>;

type ReadyLead = Extract<Lead, { kind: 'ready' }>;
type SavedLead = Exclude<Lead, ReadyLead> | (Omit<ReadyLead, 'block'> & { readonly block: SavedBlock });

/**
 * The state as plain data, with which a journal begins. Only the software version that wrote a journal replays it, so
 * this form may change with the version.
 */
export interface SavedState extends Omit<State, DerivedField | 'forwarding' | 'blocks' | 'view'> {
  /** The hash of the parent of the current height. */
  readonly tipHash: Uint8Array;
  /** Only the authors to forward are kept. The record of already forwarded messages is not needed. */
  readonly forwarding: Pick<State['forwarding'], 'wanted'>;
  readonly blocks: ReadonlyMap<string, SavedBlock>;
  readonly view: Omit<View, 'lead'> & { readonly lead: SavedLead };
}

/** The result shares objects with the state, so encode it before the next input. */
export function saveState(s: State): SavedState {
  const { settings, rules, selfHex, voters, validators, leaders, isStandby, isValidator, tip, ...changing } = s;
  const { verified, verifiedVotes, due, out, ...journaled } = changing;
  return {
    ...journaled,
    tipHash: tip.blockHash,
    forwarding: { wanted: s.forwarding.wanted },
    blocks: new Map([...s.blocks].map(([key, block]) => [key, saveBlock(block)])),
    view: { ...s.view, lead: saveLead(s.view.lead) },
    // Validator sets come from the tip, and everything derived from them is rebuilt.
    sync: { ...s.sync, set: null, setHash: null, snapshot: null },
    asks: new Map([...s.asks].filter(([, { kind }]) => !SNAPSHOT_WRITES.includes(kind))),
  };
}

/** The state takes ownership of the objects in `saved`. */
export function restoreState(start: Start, saved: SavedState): State {
  const { tipHash: _, ...rest } = saved;
  const blocks = new Map([...saved.blocks].map(([key, block]) => [key, restoreBlock(block)]));
  return {
    ...initialState(start, saved.nowMs),
    ...rest,
    forwarding: { ...newForwardingState(), ...saved.forwarding },
    blocks,
    view: { ...saved.view, lead: restoreLead(saved.view.lead, blocks) },
  };
}

function saveBlock({ hash, bytes, stage }: KnownBlock): SavedBlock {
  return { hash, bytes, stage };
}

function restoreBlock({ hash, bytes, stage }: SavedBlock): KnownBlock {
  return { hash, bytes, block: { header: verifiedHeader(bytes) }, stage };
}

function saveLead(lead: Lead): SavedLead {
  return lead.kind === 'ready' ? { ...lead, block: saveBlock(lead.block) } : lead;
}

function restoreLead(lead: SavedLead, blocks: State['blocks']): Lead {
  if (lead.kind !== 'ready') return lead;
  // A block's stage changes in place, so the lead and the map must hold the same object.
  return { ...lead, block: blocks.get(toHex(lead.block.hash)) ?? restoreBlock(lead.block) };
}
