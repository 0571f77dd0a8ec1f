/** Compares the WebAssembly kernels with alternative libraries in one process. */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { resultJson, writeResult } from '../support/measure.ts';
import { createDirectory, parseOptions, UsageError } from '../support/options.ts';
import { plotKernels } from './chart.ts';
import { ecvrfRows } from './ecvrf.ts';
import { ed25519Rows } from './ed25519.ts';
import { installPeers } from './peers.ts';
import { relayRows } from './relay.ts';
import type { Row } from './row.ts';
import { sha256Rows } from './sha256.ts';
import { formatKernelReport } from './table.ts';
import { trieRows } from './trie.ts';

const flags = parseOptions({
  /** Only rows whose id contains this. */
  filter: '',
  /** Also write the result to this file as JSON. */
  json: undefined,
});

const wanted = (id: string): boolean => id.includes(flags.filter);

if (flags.json !== undefined) createDirectory('json', dirname(flags.json));
installPeers();
const rows: Row[] = [];
for (const [what, suite] of Object.entries({ sha256Rows, relayRows, ed25519Rows, ecvrfRows, trieRows })) {
  process.stderr.write(`${what}\n`);
  rows.push(...(await suite(wanted)));
}
if (rows.length === 0) throw new UsageError(`--filter takes a part of a row's ID; not ${flags.filter}`);
if (flags.json !== undefined) writeFileSync(flags.json, resultJson({ rows }));
if (flags.filter === '') {
  writeResult(flags.out, 'kernels', { rows }, formatKernelReport(rows));
  writeFileSync(join(flags.out, 'kernels.svg'), plotKernels(rows));
} else {
  process.stdout.write(formatKernelReport(rows));
}
