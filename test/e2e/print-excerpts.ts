/** `print-excerpts.ts LOG…` ends the output of `.ci/run` after a failure. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { formatExcerpts } from './excerpt.ts';

/** CI may keep only 40 lines, and the table of the phases comes before these. */
const MAX_LINES = 30;

const logs = process.argv.slice(2).map((file) => ({ name: basename(file, '.log'), text: readFileSync(file, 'utf8') }));
console.log(`\n${formatExcerpts(logs, MAX_LINES)}`);
