import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { ROOT, readPage } from '#test/support/pages.ts';

const PAGE = 'docs/protocol/consensus.md';
const DIRECTORIES = ['consensus', 'signer', 'p2p'].map((name) => join('actors/pocket', name));

/** The rules that a file cites, in the form "rule V1" or "Rules V1, V2 and P3". */
function citationsIn(path: string): string[] {
  const citations = readPage(path).match(/\b[Rr]ules?(?:(?:[\s,*/]|and)+[A-Z]\d+\b)+/g) ?? [];
  return citations.join().match(/[A-Z]\d+/g) ?? [];
}

const rules = [...readPage(PAGE).matchAll(/^(?:- )?\*\*([A-Z]\d+)\.\*\*/gm)].map(([, rule]) => rule!);
const sources = DIRECTORIES.flatMap((directory) =>
  listDirectory(join(ROOT, directory), { recursive: true })
    .filter((name) => name.endsWith('.ts') && !/\.test\.ts$|\btesting\b/.test(name))
    .map((name) => join(directory, name)),
);

test('each rule of the specification has its own number', () => {
  assert.notEqual(rules.length, 0);
  assert.deepEqual(rules, [...new Set(rules)]);
});

test('each cited rule exists', () => {
  for (const path of [PAGE, ...sources]) {
    for (const rule of citationsIn(path)) assert.ok(rules.includes(rule), `${path} cites ${rule}, which ${PAGE} lacks`);
  }
});

test('each rule is cited in the code', () => {
  const cited = new Set(sources.flatMap(citationsIn));
  for (const rule of rules) assert.ok(cited.has(rule), `Write "Rule ${rule}." at the function that applies it`);
});
