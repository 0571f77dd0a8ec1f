/** Tells chains with one name apart by their blocks. */
import { max } from '#chain/encoding/bigint.ts';
import type { BlockQuery } from './protocols.ts';
import type { Ask, Failure } from './reply.ts';

/** URLs whose heights are this close are compared at one block. */
const NEAR_BLOCKS = 1_000n;
/** A hash reaches a file and a message. */
const HASH = /^\w{32,130}$/;
const HEX = /^(?:0x)?[0-9a-f]+$/i;

interface Block {
  readonly height: bigint;
  readonly hash: string;
}

/** The blocks by which the service's chain is known. */
export interface Landmarks {
  /** Only where it is fixed. */
  readonly genesis?: string | undefined;
  /** A recent block that will not be replaced. */
  readonly checkpoint?: Block | undefined;
}

export interface Candidate {
  readonly key: string;
  readonly ask: Ask;
  readonly height: bigint | undefined;
}

export interface Sample extends Candidate {
  /** By height. It lacks those that the node has pruned, or does not tell. */
  readonly hashes: ReadonlyMap<bigint, string>;
}

interface UrlHistory {
  readonly isSyncing: boolean;
  /** True if it has been on the service's chain before. */
  readonly isWitness: boolean;
  /** The result of the previous comparison. */
  readonly isForked: boolean;
}

type Voter = Sample & UrlHistory;

export interface Comparison {
  /** For each URL that has shown a block: true if it is not on the service's chain, or if that is undecided. */
  readonly forks: ReadonlyMap<string, boolean>;
  readonly landmarks: Landmarks;
  /** True if the URLs have overruled the checkpoint, as after the restart of a test network. */
  readonly hasRestarted: boolean;
}

/** Returns undefined if the node has responded without the hash. */
export async function askHash(ask: Ask, query: BlockQuery, height: bigint): Promise<string | Failure | undefined> {
  const reply = await ask(query.method, query.toParams(height));
  if (!('result' in reply)) return reply.isRpc ? undefined : reply;
  const hash = query.readHash(reply.result);
  if (typeof hash !== 'string' || !HASH.test(hash)) return undefined;
  return HEX.test(hash) ? hash.toLowerCase() : hash;
}

/** Asks for the landmarks, and for a block near the head of each URL, so that every two have a recent one in common. */
export function sampleBlocks<Url extends Candidate>(
  query: BlockQuery,
  known: Landmarks,
  urls: readonly Url[],
): Promise<(Url & Sample)[]> {
  const settled = urls.flatMap(({ height }) => (height === undefined ? [] : max(0n, height - query.depth)));
  const recent: bigint[] = [];
  for (const height of settled.sort((a, b) => Number(a - b)))
    if (recent.length === 0 || height > recent.at(-1)! + NEAR_BLOCKS) recent.push(height);
  const heights = new Set([...(query.isGenesisFixed ? [0n] : []), known.checkpoint?.height ?? [], ...recent].flat());
  return Promise.all(
    urls.map(async (url) => {
      const hashes = new Map<bigint, string>();
      for (const height of [...heights].filter((one) => one <= (url.height ?? one))) {
        const hash = await askHash(url.ask, query, height);
        if (typeof hash === 'object') break;
        if (hash !== undefined) hashes.set(height, hash);
      }
      return { ...url, hashes };
    }),
  );
}

/** The lowest height at which two URLs have different blocks. */
export function findConflict(a: Sample, b: Sample): bigint | undefined {
  const heights = [...a.hashes].flatMap(([height, hash]) => ((b.hashes.get(height) ?? hash) === hash ? [] : height));
  return heights.sort((x, y) => Number(x - y))[0];
}

/**
 * The URL with the best claim to be on the service's chain leads, and those that differ from it are forked.
 * @param quorum how many former witnesses it takes to overrule the checkpoint. Nothing overrules a fixed genesis block.
 */
export function compareBlocks(query: BlockQuery, known: Landmarks, all: readonly Voter[], quorum: number): Comparison {
  const { genesis, checkpoint } = known;
  const shown = all.filter(({ hashes }) => hashes.size > 0);
  const samples = shown.filter(({ hashes }) => genesis === undefined || (hashes.get(0n) ?? genesis) === genesis);
  const conclude = (accepted: readonly Sample[], landmarks = known, hasRestarted = false): Comparison => {
    const forks = new Map(shown.map((one) => [one.key, !accepted.includes(one)]));
    return { forks, landmarks, hasRestarted };
  };
  const claims = samples.map((sample) => toClaim(sample, samples, checkpoint)).sort(compareClaims);
  // A URL that has only blocks from before a fork differs from neither side, so it cannot decide between them.
  const leader = claims.find(({ allies }) =>
    allies.every((a) => allies.every((b) => findConflict(a, b) === undefined)),
  );
  if (leader === undefined) return conclude([]);
  const { sample, allies, support } = leader;
  const isRival = (other: Claim): boolean =>
    !allies.includes(other.sample) &&
    (!sample.isWitness || (other.sample.isWitness && other.allies.length === allies.length));
  // At a first start, a majority would only hide a mistake.
  if (checkpoint === undefined && claims.some(isRival)) return conclude([]);
  const hasQuorum = allies.filter(({ isWitness, isSyncing }) => isWitness && !isSyncing).length >= quorum;
  if (checkpoint !== undefined && support <= 0 && !hasQuorum)
    return conclude(claims.flatMap((one) => (one.support === 0 && allies.includes(one.sample) ? one.sample : [])));
  const height = [...sample.hashes.keys()].reduce(max);
  const landmarks = {
    genesis: query.isGenesisFixed ? (genesis ?? sample.hashes.get(0n)) : undefined,
    checkpoint: { height, hash: sample.hashes.get(height)! },
  };
  const hasLostCheckpoint = checkpoint !== undefined && (sample.height ?? height) < checkpoint.height;
  return conclude(allies, landmarks, support < 0 || hasLostCheckpoint);
}

interface Claim {
  readonly sample: Voter;
  /** 1 if it has the checkpoint, -1 if it is known to have another block, and otherwise 0. */
  readonly support: number;
  /** Those that do not differ from it, including itself. */
  readonly allies: readonly Voter[];
}

function toClaim(sample: Voter, samples: readonly Voter[], checkpoint: Block | undefined): Claim {
  const allies = samples.filter((other) => findConflict(sample, other) === undefined);
  if (checkpoint === undefined) return { sample, allies, support: 0 };
  const hash = sample.hashes.get(checkpoint.height);
  if (hash === undefined) return { sample, allies, support: sample.isForked ? -1 : 0 };
  return { sample, allies, support: hash === checkpoint.hash ? 1 : -1 };
}

function compareClaims(a: Claim, b: Claim): number {
  return (
    b.support - a.support ||
    Number(b.sample.isWitness) - Number(a.sample.isWitness) ||
    b.allies.length - a.allies.length ||
    Number((b.sample.height ?? 0n) - (a.sample.height ?? 0n))
  );
}
