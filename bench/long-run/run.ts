/** The course of `soak` and `endurance`. They differ in their network, and in what they conclude from its samples. */
import { join } from 'node:path';
import { readSamples } from './sample-file.ts';

export const LONG_RUN_OPTIONS = {
  seconds: 3_600,
  validators: 4,
  /** Seconds between samples. */
  every: 10,
  /** Build the report from an existing sample file instead of running a network. */
  from: undefined,
};

/**
 * The samples of the file `from`, or else those of a new run.
 * @param record runs a network and writes its samples. A signal aborts `stop`, so an interrupted run still has a report.
 */
export async function collectSamples<Sample>(
  name: string,
  { out, from }: { readonly out: string; readonly from: string | undefined },
  record: (file: string, stop: AbortController) => Promise<void>,
): Promise<Sample[]> {
  const file = from ?? join(out, `${name}.jsonl`);
  if (from === undefined) {
    const stop = new AbortController();
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort());
    process.stderr.write(`samples: ${file}\n`);
    await record(file, stop);
  }
  const samples = readSamples<Sample>(file);
  if (samples.length === 0) throw new Error(`${file} has no samples`);
  return samples;
}
