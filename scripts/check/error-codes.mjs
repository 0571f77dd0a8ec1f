/**
 * Compares the error codes that the product throws or tests for with the lists in its `errors.ts` files, in both
 * directions. A code is a string, so no compiler reports a mistyped one.
 */
import { globSync, readFileSync } from 'node:fs';
import { API } from 'typescript/sync';
import { findVariableParts, isForeign, RESPONSE_LISTS } from './error-codes/exceptions.mjs';
import { scan } from './error-codes/scan.mjs';

const PRODUCT = [
  'actors',
  'api',
  'bench',
  'bin',
  'chain',
  'cli',
  'config',
  'keys',
  'load',
  'local-network',
  'nodes',
  'operator',
  'runtime',
  'sdk',
  'wasm',
  'web',
];
const SOURCES = [`{${PRODUCT}}/**/*.{ts,tsx,js}`, 'bin/potoroo', 'scripts/check-platform.mjs'];
const SKIPPED = ['**/*.test.ts', '**/assembly', '**/dist', '**/gen', '**/node_modules', '**/testing'];
const EXCEPTIONS = 'scripts/check/error-codes/exceptions.mjs';

const files = globSync(SOURCES, { exclude: SKIPPED })
  .sort()
  .map((file) => ({ file, text: readFileSync(file, 'utf8') }));
const variableParts = findVariableParts(files.map(({ text }) => text).join('\n'));

function expand(mention) {
  const parts = mention.kind === 'composed' ? variableParts[mention.code] : undefined;
  if (parts === undefined) return mention;
  return [...new Set(parts)].map((part) => ({ ...mention, kind: 'thrown', code: mention.code.replace('*', part) }));
}

using api = new API();
const mentions = files.flatMap(({ file, text }) => scan(api, file, text)).flatMap(expand);
const ofKind = (...kinds) => mentions.filter(({ kind }) => kinds.includes(kind));
const listed = new Set(ofKind('listed').map(({ code }) => code));
const thrown = new Set(ofKind('thrown', 'printed').map(({ code }) => code));
const definitions = ofKind('listed').filter(({ list }) => !RESPONSE_LISTS.includes(list));

function findListingFault(mention) {
  if (!thrown.has(mention.code)) return 'is listed, but never thrown';
  const first = definitions.find(({ code }) => code === mention.code);
  return definitions.includes(mention) && first !== mention ? `is already listed at ${first.place}` : null;
}

function findFault(mention) {
  const { kind, code, keys } = mention;
  if (isForeign(code) || kind === 'printed') return null;
  if (kind === 'listed') return findListingFault(mention);
  if (kind === 'composed') return 'is composed from unknown parts';
  if (kind === 'startsWith' || kind === 'endsWith') {
    return [...listed].some((one) => one[kind](code)) ? null : 'matches no listed code';
  }
  if (listed.has(code)) return null;
  if (kind === 'key') return keys.some((key) => listed.has(key)) ? 'is in a table of codes, but not listed' : null;
  return `is ${kind}, but not listed`;
}

const faults = mentions.flatMap((mention) => {
  const fault = findFault(mention);
  return fault === null ? [] : `${mention.place}: ${mention.code} ${fault}`;
});
if (listed.size === 0) faults.push('no list was found: the sources were not checked');
for (const fault of faults) console.error(fault);
if (faults.length > 0) console.error(`Correct the code or the module's errors.ts. Other names go into ${EXCEPTIONS}.`);
console.error(`error codes: ${listed.size} listed, ${faults.length} wrong`);
process.exitCode = faults.length > 0 ? 1 : 0;
