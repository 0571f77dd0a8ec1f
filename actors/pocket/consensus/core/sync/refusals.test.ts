import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { blockHash, bodyRoot, decodeBlock, encodeBlock, type Header } from '#chain/blocks/block.ts';
import { splitBlock } from '#chain/blocks/body.ts';
import { decodeQc, encodeQc, type QuorumCertificate, STEP_PRECOMMIT } from '#chain/consensus/consensus.ts';
import { validatorSetHash } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeSnapshotManifest } from '#chain/sync/snapshot.ts';
import type { SyncedBlock, SyncedHeader } from '#chain/sync/sync.ts';
import { Chain, commitQcOf, member, NETWORK, START_MS, verifyModelQc } from '../../testing/chain.ts';
import { TEST_SETTINGS } from '../../testing/settings.ts';
import { executedAfter } from '../commit/runs.ts';
import type { HeaderQuery, SyncPeerRequest } from '../effect.ts';
import { hotpokt } from '../rules.ts';
import { hasPendingRequest, type State } from '../state.ts';
import { begin } from '../step.ts';
import { anchorAtTip, verifyHeaders } from './anchor.ts';
import { onAnnouncement } from './announcements.ts';
import { decideFetchedBlock } from './catchup.ts';
import { certifyBlock } from './certify.ts';
import { penalizePeer } from './peers.ts';
import { onChunk, onManifest } from './snapshot.ts';
import type { FetchedBlock, PendingRequest, RestoreStage, SyncPeer } from './state.ts';
import { onBlocks } from './window.ts';

/** Blocks 3 and 6 change the validator set. */
const chain = new Chain(8, [3, 6]);
const OTHER_HASH = new Uint8Array(32).fill(9);

/** A full node at this height, and one of its peers. */
function nodeAt(height: bigint) {
  const settings = { ...TEST_SETTINGS, networkId: NETWORK, self: member(99).address };
  const rules = { ...hotpokt, verifyQc: verifyModelQc };
  const start = { settings, rules, tip: chain.tip(height), record: UNSIGNED_STATE, manual: false, mempool: 0 };
  const s = begin(start, START_MS).state;
  const peer = [...s.sync.peers.values()][0]!;
  const request = { from: peer.address, timeoutMs: 1_000 };
  const flight = (ask: SyncPeerRequest): PendingRequest => ({ peer, ask, sentMs: START_MS });
  const serve = (from: bigint, ...blocks: SyncedBlock[]) =>
    onBlocks(s, flight({ ...request, kind: 'fetchBlocks', height: from, count: 1 }), blocks);
  const accusations = () => s.out.flatMap((effect) => (effect.kind === 'accuse' ? [effect.reason] : [])).join();
  return { s, peer, request, flight, serve, accusations };
}

/** A block of the chain. Its validators have signed it with these changes. */
function signed(height: bigint, changes: Partial<Header> = {}, body?: Uint8Array[]): SyncedBlock {
  const { bytes, header: original, voters } = chain.at(height)!;
  const header = { ...original, ...changes };
  const block = encodeBlock({ header, transactions: body ?? decodeBlock(bytes).transactions });
  return { block, commitQc: commitQcOf(voters, height, blockHash(header)) };
}

/** The model's signatures cover only the block hash, so they stay valid. */
function withQc<T extends { commitQc: Uint8Array }>(shown: T, changes: Partial<QuorumCertificate>): T {
  return { ...shown, commitQc: encodeQc({ ...decodeQc(shown.commitQc), ...changes }) };
}

function belowQuorum<T extends { commitQc: Uint8Array }>(shown: T): T {
  return withQc(shown, { signatures: decodeQc(shown.commitQc).signatures.slice(0, 1) });
}

/** Puts a block into the window, as if it had been certified and executed earlier. */
function plant({ s, peer }: ReturnType<typeof nodeAt>, { block: bytes, commitQc }: SyncedBlock): FetchedBlock {
  const { header } = decodeBlock(bytes);
  const certified = { qc: decodeQc(commitQc), bytes: commitQc };
  const fetched = { bytes, commitQc, header, hash: blockHash(header), peer, certified, executed: true };
  s.sync.window.set(header.height, fetched);
  s.sync.windowBytes += bytes.length;
  return fetched;
}

const LARGE_BODY: Uint8Array[] = Array(11).fill(new Uint8Array(10_000));
const FALSE_BLOCKS: [string, string, SyncedBlock][] = [
  ['another body', 'block_malformed', signed(1n, {}, [Uint8Array.of(1)])],
  ['too many bytes', 'block_too_large', signed(1n, { bodyRoot: bodyRoot(LARGE_BODY) }, LARGE_BODY)],
  ['another network', 'wrong_block', signed(1n, { networkId: 'other' })],
  ['a QC of another step', 'qc_foreign', withQc(signed(1n), { step: STEP_PRECOMMIT })],
  ['a QC of another height', 'qc_foreign', withQc(signed(1n), { height: 2n })],
  ['a QC of another block', 'qc_foreign', { ...signed(1n), block: signed(1n, { stateHash: OTHER_HASH }).block }],
  ['an unknown set and no quorum', 'qc_invalid', belowQuorum(signed(1n, { valSetHash: OTHER_HASH }))],
  ['another parent, for which the peer is not blamed', '', signed(1n, { parentHash: OTHER_HASH })],
];
for (const [what, reason, served] of FALSE_BLOCKS) {
  test(`a fetched block is not decided: ${what}`, () => {
    const { s, serve, accusations } = nodeAt(0n);
    serve(1n, served);
    decideFetchedBlock(s);
    assert.deepEqual([s.decided, accusations()], [null, reason]);
  });
}

test('the window takes no block that is committed, already there, or beyond the request', () => {
  const { s, serve } = nodeAt(1n);
  serve(1n, signed(1n));
  serve(2n, signed(2n), signed(3n));
  serve(2n, signed(2n, { valSetHash: OTHER_HASH }));
  assert.deepEqual([...s.sync.window.keys()], [2n]);
  decideFetchedBlock(s);
  assert.equal(toHex(s.decided!.qc.blockHash), toHex(chain.at(2n)!.hash));
});

test('a certified block vouches for, and runs after, only its own parent within the current set', () => {
  for (const change of [null, { parentHash: OTHER_HASH }, { valSetHash: OTHER_HASH }]) {
    const node = nodeAt(0n);
    plant(node, signed(2n, change ?? {}));
    assert.equal(executedAfter(node.s, chain.at(1n)!.hash).length, change ? 0 : 1, inspect(change));
    node.serve(1n, belowQuorum(signed(1n)));
    assert.equal(node.accusations(), change ? 'qc_invalid' : '', inspect(change));
  }
});

test('a child without a verified QC vouches for nothing, and does not run', () => {
  const node = nodeAt(0n);
  plant(node, signed(2n)).certified = null;
  assert.deepEqual(executedAfter(node.s, chain.at(1n)!.hash), []);
  assert.equal(certifyBlock(node.s, plant(node, belowQuorum(signed(1n)))), 'qc_invalid');
});

test('a block that an earlier set has certified needs a quorum of the current one', () => {
  const node = nodeAt(3n);
  const stale = plant(node, belowQuorum(signed(4n, { valSetHash: validatorSetHash(chain.genesisSet) })));
  plant(node, signed(5n, { parentHash: stale.hash, quorumCertificate: stale.commitQc }));
  decideFetchedBlock(node.s);
  assert.deepEqual([node.s.decided, node.accusations()], [null, 'qc_invalid']);
});

test('a pushed block is taken only by a full node with room, from a source without a penalty', () => {
  const isTaken = (arrange: (s: State, peer: SyncPeer) => unknown): boolean => {
    const { s, peer } = nodeAt(0n);
    s.sync.source = { peer, sinceMs: START_MS, pushed: 0n };
    arrange(s, peer);
    onAnnouncement(s, peer.address, { height: 2n, blockHash: chain.at(2n)!.hash, pushBytes: 1, block: signed(2n) });
    return s.sync.window.has(2n);
  };
  assert.ok(isTaken(() => undefined));
  assert.ok(!isTaken((s) => Object.assign(s, { isValidator: true })));
  assert.ok(!isTaken((s, peer) => penalizePeer(s, peer, 'qc_invalid')));
  assert.ok(!isTaken(({ sync }) => Object.assign(sync.source!, { peer: [...sync.peers.values()][1] })));
  assert.ok(!isTaken(({ sync }) => Object.assign(sync, { windowBytes: 32_000_000 })));
  assert.ok(!isTaken(({ sync }) => Object.assign(sync, { holdUntilMs: START_MS + 1 })));
});

function shown(height: bigint, changes: Partial<Header> = {}): SyncedHeader {
  const { block, commitQc } = signed(height, changes);
  return { ...chain.shown(height)!, header: splitBlock(block).header, commitQc };
}

const FALSE_HEADERS: [string, string, HeaderQuery['select'], SyncedHeader[]][] = [
  ['another height than requested', 'header_malformed', 'exact', [shown(5n)]],
  ['no quorum', 'header_forged', 'exact', [belowQuorum(shown(4n))]],
  ['another set than its parent names', 'header_validators', 'exact', [shown(4n, { valSetHash: OTHER_HASH })]],
  ['not above the tip', 'header_malformed', 'next', [shown(3n)]],
  ['not above the tip', 'header_malformed', 'changes', [shown(3n)]],
  ['above the goal', '', 'next', [shown(6n)]],
  ['above the goal', '', 'changes', [shown(6n)]],
  ['no change of the set', 'header_malformed', 'changes', [shown(4n)]],
  [
    'a next set that it does not name, which ends the list',
    'header_forged',
    'changes',
    [{ ...shown(4n, { nextValSetHash: OTHER_HASH }), validators: shown(6n).validators }, shown(3n)],
  ],
];
for (const [what, reason, select, headers] of FALSE_HEADERS) {
  test(`a header on the way to a snapshot is not trusted: ${what} (${select})`, () => {
    const { s, peer, accusations } = nodeAt(3n);
    const anchor = anchorAtTip(s, 5n);
    verifyHeaders(s, anchor, { select, height: 4n }, headers, peer);
    assert.deepEqual([anchor.trusted.header.height, accusations()], [3n, reason]);
  });
}

test('a claimed change of the set is penalized once the header before it is trusted', () => {
  const { s, peer, accusations } = nodeAt(3n);
  const anchor = anchorAtTip(s, 5n);
  verifyHeaders(s, anchor, { select: 'exact', height: 5n }, [shown(5n, { valSetHash: OTHER_HASH })], peer);
  assert.equal(accusations(), '');
  verifyHeaders(s, anchor, { select: 'exact', height: 4n }, [shown(4n)], peer);
  assert.deepEqual([anchor.trusted.header.height, accusations()], [4n, 'header_validators']);
});

function restoring(stage: RestoreStage) {
  const node = nodeAt(0n);
  node.s.sync.snapshot = { height: 5n, begunMs: START_MS, stage, asked: new Set(), missing: [], storing: 0 };
  return node;
}

test('a certified manifest is taken only if its header is the verified one', () => {
  for (const [height, taken, reason] of [
    [5n, 1, ''],
    [4n, 0, 'manifest_forged'],
  ] as const) {
    const offers = new Map();
    const { s, flight, request, accusations } = restoring({ kind: 'manifests', blockHash: chain.at(5n)!.hash, offers });
    onManifest(s, flight({ ...request, kind: 'fetchManifest', height: 5n }), chain.snapshot(height).manifest);
    assert.deepEqual([offers.size, accusations()], [taken, reason]);
  }
});

test('a chunk is stored only if the manifest lists it, and one of an abandoned snapshot is no offence', () => {
  const { manifest: bytes, chunks } = chain.snapshot(5n);
  const chosen = { bytes, manifest: decodeSnapshotManifest(bytes), peers: [] };
  for (const [height, index, isStored, reason] of [
    [5n, 0, true, ''],
    [5n, 1, false, 'chunk_forged'],
    [4n, 1, false, ''],
  ] as const) {
    const { s, flight, request, accusations } = restoring({ kind: 'chunks', chosen });
    onChunk(s, flight({ ...request, kind: 'fetchChunk', height, index }), chunks[0]!);
    assert.deepEqual([hasPendingRequest(s, 'restoreChunk'), accusations()], [isStored, reason]);
  }
});

test('a chunk that comes before its manifest is ignored', () => {
  const { s, flight, request, accusations } = restoring({
    kind: 'manifests',
    blockHash: OTHER_HASH,
    offers: new Map(),
  });
  onChunk(s, flight({ ...request, kind: 'fetchChunk', height: 5n, index: 0 }), chain.snapshot(5n).chunks[0]!);
  assert.deepEqual([hasPendingRequest(s, 'restoreChunk'), accusations()], [false, '']);
});
