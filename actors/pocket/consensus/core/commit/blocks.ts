import { blockHash, locateBlock, verifiedHeader } from '#chain/blocks/block.ts';
import type { Validator } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import type { CoreRequest } from '../effect.ts';
import {
  ask,
  cancelRequests,
  canRequest,
  emit,
  findPendingRequest,
  getKnownBlock,
  type KnownBlock,
  type State,
} from '../state.ts';

/** The most blocks of one height kept in memory. Each view adds one. Unused blocks are evicted and can be reloaded. */
const MAX_BLOCKS = 8;

/**
 * Stores a block. Returns null if the bytes are malformed or do not match the hash. The body root is checked here and
 * not by utility, because a block is forwarded and served before it is executed.
 */
export function addBlock(s: State, bytes: Uint8Array, hash: Uint8Array, executed: boolean): KnownBlock | null {
  const earlier = getKnownBlock(s, hash);
  // Compare the bytes: a false body under a known hash would otherwise be accepted and forwarded as genuine.
  if (earlier) return equalBytes(earlier.bytes, bytes) ? earlier : null;
  const block = nullIfInvalid(() => ({ header: verifiedHeader(bytes) }));
  if (!block || !equalBytes(blockHash(block.header), hash)) return null;
  return remember(s, { hash, bytes, block, stage: executed ? 'executed' : 'received' });
}

/** Stores a block that this node's ledger built. Returns null if it is malformed. */
export function addOwnBlock(s: State, bytes: Uint8Array): KnownBlock | null {
  const block = nullIfInvalid(() => ({ header: locateBlock(bytes).header }));
  return block && remember(s, { hash: blockHash(block.header), bytes, block, stage: 'executed' });
}

function remember(s: State, found: KnownBlock): KnownBlock {
  s.blocks.set(toHex(found.hash), found);
  const used = [s.lockedQc, s.prepareQc, s.decided].map((one) => one && toHex(one.qc.blockHash));
  for (const proposal of s.view.proposals.values()) used.push(toHex(proposal.blockHash));
  for (const key of s.blocks.keys()) {
    if (s.blocks.size <= MAX_BLOCKS) break;
    if (!used.includes(key) && key !== toHex(found.hash)) s.blocks.delete(key);
  }
  return found;
}

/** Returns the block if it is in memory. Otherwise starts or continues a search for it and returns null. */
export function getOrFetchBlock(s: State, hash: Uint8Array): KnownBlock | null {
  const found = getKnownBlock(s, hash);
  if (found) return found;
  if (!s.search || !equalBytes(s.search.blockHash, hash)) {
    cancelRequests(s, 'load', 'fetchBlock');
    s.search = { blockHash: hash, loaded: false, asked: 0 };
  }
  if (findPendingRequest(s, 'load') || findPendingRequest(s, 'fetchBlock')) return null;
  if (!s.search.loaded) ask(s, { kind: 'load', blockHash: hash });
  else if (s.search.asked < blockSources(s).length) ask(s, { kind: 'fetchBlock', from: source(s), blockHash: hash });
  return null;
}

/** Handles the response of persistence or a validator to a block search. */
export function onSearchResponse(
  s: State,
  request: Extract<CoreRequest, { kind: 'load' | 'fetchBlock' }>,
  bytes: Uint8Array | null,
) {
  const { search } = s;
  if (!search) return;
  const local = request.kind === 'load';
  // Persistence stores only executed blocks.
  if (bytes && addBlock(s, bytes, search.blockHash, local)) {
    s.search = null;
    return;
  }
  if (request.kind === 'load') {
    search.loaded = true;
    return;
  }
  if (bytes) emit(s, { kind: 'accuse', address: request.from, reason: 'other_block' });
  search.asked += 1;
  nextSource(s);
}

/** True if the block is executed and staged. Otherwise requests its execution, one block at a time. */
export function ensureExecuted(s: State, found: KnownBlock): boolean {
  if (found.stage !== 'received') return true;
  const running = findPendingRequest(s, 'execute');
  if (running && !equalBytes(running.blockHash, found.hash)) cancelRequests(s, 'execute');
  if (canRequest(s, 'execute')) {
    ask(s, { kind: 'execute', block: found.bytes, blockHash: found.hash, isDecided: s.decided !== null });
  }
  return false;
}

/**
 * Rule V2. True if an executed block is durable, or need not be because a quorum has decided it. Otherwise has it
 * saved. A vote promises that this validator can supply the block after a crash. A proposal promises nothing.
 */
export function ensureSaved(s: State, found: KnownBlock): boolean {
  if (found.stage === 'saved' || s.decided) return true;
  if (canRequest(s, 'save')) ask(s, { kind: 'save', blockHash: found.hash });
  return false;
}

export function otherValidators(s: State): readonly Validator[] {
  return s.validators.list.filter(({ address }) => toHex(address) !== s.selfHex);
}

/** The connected peers, which p2p lists with the validators first. Until it has reported any, the other validators. */
export function blockSources(s: State): readonly Uint8Array[] {
  const { connected } = s.sync;
  return connected.length > 0 ? connected : otherValidators(s).map(({ address }) => address);
}

/** The node to ask for a block next. */
function source(s: State): Uint8Array {
  const list = blockSources(s);
  return list[s.source % list.length]!;
}

export function nextSource(s: State) {
  s.source = (s.source + 1) % Math.max(1, blockSources(s).length);
}

/** Asks this validator first, because it has referred to the block. */
export function preferSource(s: State, address: Uint8Array) {
  const index = blockSources(s).findIndex((one) => equalBytes(one, address));
  if (index >= 0) s.source = index;
}
