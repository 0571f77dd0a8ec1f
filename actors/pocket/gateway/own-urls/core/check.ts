/** The calls of one check: it finds the URL's protocol, and then asks with the methods that the node allows. */
import { type Chain, normalizeChain } from './chain-name.ts';
import type { Facts, Protocol, Query, Topic } from './protocols.ts';
import { type Ask, type Failure, NO_METHOD, type Reply, SYNCING } from './reply.ts';

export const ALL_TOPICS: readonly Topic[] = ['name', 'height', 'sync'];
const BAD_RESULT: Failure = { state: 'wrong_protocol', cause: 'UNEXPECTED_RESULT', isRpc: true };

/** What a URL has shown in one check. */
export interface Finding extends Omit<Facts, 'name'> {
  readonly protocol?: Protocol | undefined;
  readonly chain?: Chain | undefined;
  readonly failure?: Failure | undefined;
  /** The methods that it has denied. Later checks need not try them. */
  readonly denied?: readonly string[];
}

type Outcome = { readonly facts: Facts } | Failure;
type Run = (query: Query) => Promise<Outcome>;

/** @param denied that of an earlier finding */
export async function examine(
  ask: Ask,
  protocols: readonly Protocol[],
  topics: readonly Topic[],
  denied: readonly string[] = [],
): Promise<Finding> {
  const replies = new Map<string, Reply>(denied.map((method) => [method, NO_METHOD]));
  const run: Run = async ({ method, params = [], read }) => {
    const reply = replies.get(method) ?? (await ask(method, params));
    replies.set(method, reply);
    if (!('result' in reply)) return reply;
    const facts = read(reply.result);
    return facts === undefined ? BAD_RESULT : { facts };
  };
  const found = await findProtocol(run, protocols, topics);
  const finding = 'queries' in found ? await askProtocol(run, found, topics) : { failure: found };
  const isDenied = (reply: Reply): boolean => 'isDenied' in reply && reply.isDenied === true;
  return { ...finding, denied: [...replies].flatMap(([method, reply]) => (isDenied(reply) ? [method] : [])) };
}

/** Tries the usual method of every protocol before those for nodes that allow only some. */
async function findProtocol(
  run: Run,
  protocols: readonly Protocol[],
  topics: readonly Topic[],
): Promise<Protocol | Failure> {
  const isTelling = (query: Query): boolean => query.topics.some((one) => one !== 'sync' && topics.includes(one));
  const tries = protocols
    .flatMap((protocol) => protocol.queries.filter(isTelling).map((query, rank) => ({ protocol, query, rank })))
    .sort((a, b) => a.rank - b.rank);
  const ruledOut = new Set<Protocol>();
  let first: Failure | undefined;
  for (const { protocol, query } of tries) {
    if (ruledOut.has(protocol)) continue;
    const outcome = await run(query);
    if ('facts' in outcome) return protocol;
    if (!outcome.isRpc) return outcome;
    if (!outcome.isDenied) ruledOut.add(protocol);
    first ??= outcome;
  }
  return first ?? NO_METHOD;
}

async function askProtocol(run: Run, protocol: Protocol, topics: readonly Topic[]): Promise<Finding> {
  const open = new Set(topics);
  let facts: Facts = {};
  let failure: Failure | undefined;
  for (const query of protocol.queries) {
    if (!query.topics.some((topic) => open.has(topic))) continue;
    const outcome = await run(query);
    if ('facts' in outcome) {
      facts = { ...facts, ...outcome.facts };
      for (const topic of query.topics) open.delete(topic);
      if (query.topics.includes('height')) failure = undefined;
    } else if (query.topics[0] === 'sync') {
      // The node has answered the other calls, so only its word that it syncs counts against it.
      facts = { ...facts, isSyncing: outcome === SYNCING };
    } else if (!outcome.isDenied) {
      failure = outcome;
      break;
    } else if (outcome !== NO_METHOD && query.topics.includes('height')) {
      // An endpoint for traces may lack these methods. But providers also tell the name for a key that they refuse.
      failure = outcome;
    }
  }
  const { name = '', ...rest } = facts;
  return { ...rest, protocol, chain: normalizeChain(`${protocol.family}:${name}`), failure };
}
