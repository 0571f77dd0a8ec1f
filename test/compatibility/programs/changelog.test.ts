/** Whatever the last release's users would trip over has a step in the changelog. See README.md. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readPage } from '#test/support/pages.ts';
import { CHANGED_DEFAULTS } from './defaults/changes.ts';
import { EDITS, EXCEPTIONS, REMOVED_NAMES } from './exceptions.ts';

/** Fewer words could stand in any step. */
const MIN_STEP_WORDS = 3;

const joinLines = (text: string): string => text.trim().replaceAll(/\s+/g, ' ');

/** The quotations that are not in exactly one place of "What you must do" in the newest release. */
function findMissingSteps(changelog: string, steps: readonly string[]): string[] {
  const [, newest = ''] = changelog.split(/^## /m);
  const section = newest.split(/^### /m).find((part) => part.startsWith('What you must do\n'));
  assert.ok(section, 'The first release of the changelog has no section "What you must do".');
  const isQuoted = (step: string): boolean =>
    step.split(' ').length >= MIN_STEP_WORDS && joinLines(section).split(step).length === 2;
  return steps.filter((step) => !isQuoted(joinLines(step)));
}

test('each listed difference from the last release quotes its step in the changelog', () => {
  const steps = [...EDITS, ...EXCEPTIONS, ...REMOVED_NAMES, ...CHANGED_DEFAULTS].flatMap(({ step }) => step ?? []);
  assert.deepEqual(findMissingSteps(readPage('CHANGELOG.md'), steps), []);
});

test('a gain, a step of an earlier release and a vague quotation are not steps', () => {
  const changelog = `# Changelog
## 3.0.0
### What you must do
1. If you have scripts, give each
   amount its unit.
2. If you have a proxy, reload it.
### What you gain
- No amount is guessed.
## 2.0.0
### What you must do
1. Restart every node.
`;
  const missing = ['No amount is guessed', 'Restart every node', 'If you have', 'reload it', ''];
  assert.deepEqual(findMissingSteps(changelog, ['give each amount its unit', ...missing]), missing);
});

test('no exception excuses a recipe, because the recipes after it would not run', () => {
  const hiding = EXCEPTIONS.filter(({ suite }) => ['recipes', 'manual'].includes(suite));
  assert.deepEqual(hiding, [], 'Apply the step to the recipe with a row of EDITS instead.');
});
