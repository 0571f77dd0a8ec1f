import type { Sample } from '#chain/transactions/report-proof.ts';
import type { Random } from '#runtime/random.ts';
import { normalizeAnswer, readHeight } from './answers.ts';
import { fillTemplate, type SampleRequest, type Sampler } from './samplers.ts';

/** A backend may have pruned a block that is further than this below its latest one. geth keeps the state of 128. */
const KEPT_BLOCKS = 64n;

/** What came of one request to one servicer. */
export type Reply =
  /** The servicer signed a response in this session. */
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly text: string;
      readonly record: Uint8Array;
      readonly latencyMs: number;
    }
  /** The gateway asked the servicer, which failed. */
  | { readonly kind: 'unanswered' }
  /** Something else failed, which says nothing about the servicer. */
  | { readonly kind: 'unknown'; readonly reason: string };

export interface RoundOptions {
  readonly sampler: Sampler;
  readonly application: string;
  /** The number of servicers in the session. */
  readonly servicers: number;
  readonly random: Random;
  /** Never rejects. @param servicer its position in the session */
  readonly ask: (servicer: number, request: SampleRequest, purpose: 'height' | 'sample') => Promise<Reply>;
}

/** A backend's latest height. It is `invalid` if the servicer answered without one. */
type Height = bigint | 'invalid' | 'unknown';

/**
 * Sends one request at one block to all servicers, and compares their answers.
 * @returns a sample for each servicer, or null where the round counts neither for nor against it
 */
export async function runRound(options: RoundOptions): Promise<(Sample | null)[]> {
  const { sampler, application, random, ask } = options;
  const heights = await askHeights(options);
  const block = sampler.height === undefined ? 0n : pinBlock(heights, sampler, random.fraction());
  if (block === null) return heights.map(() => null);
  const template = sampler.requests[Math.floor(random.fraction() * sampler.requests.length)]!;
  const request = fillTemplate(template, application, block);
  const replies = await Promise.all(
    heights.map((height, servicer) => (isBehind(height, block, sampler) ? null : ask(servicer, request, 'sample'))),
  );
  const answers = replies.map((reply) =>
    reply?.kind === 'answered' ? normalizeAnswer(reply.status, reply.text, template.fields) : null,
  );
  const majority = findMajority(answers);
  return replies.map((reply, servicer): Sample | null => {
    if (majority === null || reply === null || reply.kind === 'unknown') return null;
    if (reply.kind === 'unanswered') return { record: null, isCorrect: false, latencyMs: 0 };
    if (answers[servicer] === null && mayLackBlock(heights[servicer]!, block)) return null;
    return { record: reply.record, isCorrect: answers[servicer] === majority, latencyMs: reply.latencyMs };
  });
}

function askHeights({ sampler: { height }, application, servicers, ask }: RoundOptions): Promise<Height[]> {
  return Promise.all(
    Array.from({ length: servicers }, async (_, servicer): Promise<Height> => {
      if (height === undefined) return 0n;
      const reply = await ask(servicer, fillTemplate(height, application), 'height');
      return reply.kind === 'answered' ? (readHeight(reply.text, height.fields[0]!) ?? 'invalid') : 'unknown';
    }),
  );
}

/**
 * Picks a block that a majority has. It follows a random one of the lower heights, so a servicer can neither escape by
 * claiming to be far behind nor keep all rounds at an old block. Null without a majority of heights.
 */
function pinBlock(heights: readonly Height[], { confirmations, firstBlock }: Sampler, chance: number): bigint | null {
  const known = heights.filter((height) => typeof height === 'bigint').sort((a, b) => Number(b - a));
  const candidates = known.slice(quorumOf(heights.length) - 1);
  const height = candidates[Math.floor(chance * candidates.length)];
  if (height === undefined) return null;
  return height - confirmations > firstBlock ? height - confirmations : firstBlock;
}

/** A backend's latest blocks may be on a fork that the others have left. */
function isBehind(height: Height, block: bigint, { confirmations, firstBlock }: Sampler): boolean {
  return typeof height === 'bigint' && height < (block > firstBlock ? block + confirmations : block);
}

function mayLackBlock(height: Height, block: bigint): boolean {
  return height === 'unknown' || (height !== 'invalid' && height - block > KEPT_BLOCKS);
}

/** It is a majority of the whole session, so that losing honest answers never lets the wrong ones win. */
function findMajority(answers: readonly (string | null)[]): string | null {
  const votes = new Map<string, number>();
  for (const answer of answers) if (answer !== null) votes.set(answer, (votes.get(answer) ?? 0) + 1);
  return [...votes].find(([, count]) => count >= quorumOf(answers.length))?.[0] ?? null;
}

function quorumOf(servicers: number): number {
  return Math.max(2, Math.floor(servicers / 2) + 1);
}
