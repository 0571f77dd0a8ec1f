/** Checks a read by searching for a witness: a head at which a correct node gives the same answer. */
import { type Block, findBlockIn, forkOf, headAt, leadsTo, type Reorganization } from './block-tree.ts';
import { type ClientCall, describe, type Facts, type Outcome } from './history.ts';
import { answerAt, type NodeState } from './reference-node.ts';
import type { Moment } from './shown.ts';

/** The age of an answer when it is shared or stored: at most `timeout_ms`, or a slow relay. */
const MAX_REUSE_MS = { coalesced: 30_000, hit: 5_000 };
/** After recovery, an answer may be this much older than a block and a round trip. */
const MAX_AGE_MS = 2_000;
/** Every healthy backend has a block after this time. */
const SPREAD_MS = 100;
/** At first, a branch that is no longer than the old one looks like lag. */
const SHORTER_BRANCH_MS = 10_000;

export interface Read {
  readonly call: ClientCall;
  readonly outcome: Outcome;
  readonly began: Moment;
  readonly cache: string | undefined;
}

/** Checks a result or a revert, and records the block that it shows. */
export function checkChainRead(facts: Facts, read: Read): void {
  const { call, outcome, began, cache } = read;
  const text = textOf(outcome);
  const answer = (): string => `${describe(call)} = ${text} (${cache ?? 'relayed'})`;
  const isWitness = (head: Block): boolean =>
    correctNodes(facts, read, head).some((node) => {
      const expected = answerAt(node, call);
      return typeof expected !== 'string' && textOf(expected) === text;
    });
  const newest = facts.tree.blocks.findLast(isWitness);
  if (newest === undefined) {
    const isRange = call.method === 'eth_getLogs' || call.method === 'trace_filter';
    facts.report(cache === 'hit' ? 'reuse' : isRange ? 'ranges' : 'one-node', `no correct node answers ${answer()}`);
    return;
  }
  const hasWitness = (fits: (head: Block) => boolean): boolean =>
    fits(newest) || facts.tree.blocks.some((head) => fits(head) && isWitness(head));

  if (call.tag !== 'earliest') {
    const { tag = 'latest' } = call;
    const floor = began.floor(tag);
    // A reorganization excuses the old content of a block that the call names, but not an old head or an absence.
    const mayBeReplaced = call.tag === undefined && (outcome.result !== null || call.method.endsWith('Index'));
    const reaches = (head: Block): boolean =>
      head[tag === 'latest' ? 'number' : tag] >= floor || (mayBeReplaced && !leadsTo(head, facts.tree.head));
    if (!hasWitness(reaches))
      facts.report('backwards', `${tag} was ${floor}, and then a node at ${newest.number} answers ${answer()}`);
  }
  const cachedMs = cache === 'hit' ? began.shown.cacheTipMs : 0;
  if (cache === 'hit' || cache === 'coalesced') {
    const sinceMs = began.atMs - MAX_REUSE_MS[cache] - cachedMs;
    const oldest = headAt(facts.tree, sinceMs);
    const served = [...facts.records.servedMs].filter(([, atMs]) => atMs >= sinceMs);
    if (newest.id < oldest.id && !served.some(([head]) => head.id <= newest.id))
      facts.report('reuse', `no backend still answers ${answer()}`);
  }
  if (began.atMs >= facts.recoveredMs) {
    const maxAgeMs = Math.max(cachedMs, MAX_AGE_MS);
    const oldest = headAt(facts.tree, began.atMs - facts.blockMs - facts.roundTripMs - maxAgeMs);
    if (newest.id < oldest.id)
      facts.report(
        'progress',
        `the chain is past ${oldest.number}, but a node at ${newest.number} answers ${answer()}`,
      );
  }
  const block = findShown(facts, read, text);
  if (block !== undefined) began.shown.add(block, call.tag === 'earliest' ? undefined : call.tag);
}

/** True if the call names only blocks that the gateway has shown or that every healthy backend has. */
export function isValidRead({ tree }: Facts, { call, began }: Read): boolean {
  const isUnsettled = ({ atMs, isLonger }: Reorganization): boolean => {
    // A gateway learns of it only through traffic, unless the chain grows past its old head first.
    const isOutgrown = headAt(tree, began.atMs - SHORTER_BRANCH_MS).number > headAt(tree, atMs - 1).number;
    const noticedMs = isOutgrown ? atMs : (began.shown.readsMs.find((readMs) => readMs > atMs) ?? atMs);
    return !isLonger && noticedMs > began.atMs - SHORTER_BRANCH_MS;
  };
  if (tree.reorganizations.some(isUnsettled)) return false;
  const spread = forkOf(headAt(tree, began.atMs - SPREAD_MS), tree.head);
  const head = tree.head.branch[Math.max(spread, began.floor('latest'))]!;
  return typeof answerAt({ tree, head }, call) !== 'string';
}

function textOf({ result, error }: Outcome): string {
  return JSON.stringify(error ?? result);
}

/** The ways in which correct nodes with one head may differ. */
function correctNodes(facts: Facts, { call, began, cache }: Read, head: Block): NodeState[] {
  const { tree, records, unsealedHash } = facts;
  const nodes: NodeState[] = [{ tree, head }];
  if (tree.reorganizations.length > 0) nodes.push({ tree, head, keepsReplaced: true });
  if (unsealedHash !== undefined) nodes.push({ tree, head, unsealedHash });
  // A second opinion corrects the `null` of a single pruned node.
  if (facts.hasPrunedNodes && (!facts.mustProgress || call.tag === 'earliest'))
    nodes.push({ tree, head, isPruned: true });
  const unindexedMs = records.unindexedMs.get(head) ?? Number.NEGATIVE_INFINITY;
  if (cache !== 'hit' && unindexedMs >= began.atMs - MAX_REUSE_MS.coalesced)
    nodes.push({ tree, head, isIndexing: true });
  return nodes;
}

function findShown({ tree, records }: Facts, { call, outcome }: Read, text: string): Block | undefined {
  // A number does not tell its branch. The first block that had it binds the gateway least.
  if (call.method === 'eth_blockNumber') {
    const shown = Number(outcome.result);
    return tree.blocks.find(({ number }) => number === shown);
  }
  const block = findBlockIn(tree, text);
  if (block === undefined) return undefined;
  // Both exceptions are assumptions in docs/reference/gateway.md#assumptions.
  const isByHash = /0x[0-9a-f]{64}/.test(JSON.stringify(call.params));
  const mayPassForUnsealed = isByHash && [...records.balanced].some((head) => leadsTo(block, head));
  const isStateAtTag = call.tag !== undefined && typeof outcome.result !== 'object';
  const hasUnknownBlock = isStateAtTag && [...records.tagsOnly].some((head) => leadsTo(block, head));
  return mayPassForUnsealed || hasUnknownBlock ? undefined : block;
}
