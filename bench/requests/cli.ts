import { execFile } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { withoutExtraCertificates } from '#test/support/environment.ts';
import { medianOf } from '../cluster/median.ts';
import type { Pair } from '../support/comparison.ts';
import type { MeasuredNode } from './node.ts';

const QUERIES = 11;
const LIMIT_MS = 60_000;

/** The median time of `potoroo query height` in ms, from the start of its process to its exit. */
export async function measureCliQuery(nodes: Pair<MeasuredNode>): Promise<Pair<number>> {
  const times: Pair<number>[] = [];
  while (times.length < QUERIES) {
    times.push({ baseline: await timeQuery(nodes.baseline), candidate: await timeQuery(nodes.candidate) });
  }
  return medianOf(times);
}

async function timeQuery({ build, url }: MeasuredNode): Promise<number> {
  const env = { ...withoutExtraCertificates(), PATH: `${dirname(build.node)}${delimiter}${process.env.PATH}` };
  const program = join(build.checkout, 'bin', 'potoroo');
  const startMs = performance.now();
  await promisify(execFile)(program, ['query', 'height', '--node', url], { env, timeout: LIMIT_MS });
  return performance.now() - startMs;
}
