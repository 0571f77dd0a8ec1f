/** The rule Errors: whatever the handler of a request throws. */
import * as fc from '#runtime/testing/fast-check.ts';
import { CodedError, type Mode } from '../library.ts';
import { forAll, holds, same } from '../rules.ts';
import { STYLES, type Style } from '../styles.ts';
import { recipes, text } from './arbitraries.ts';
import { withSubject } from './fixture.ts';
import { describe, expectedOf, REFUSED } from './oracle.ts';
import { build } from './recipe.ts';
import { buildThrown, ERRORS, type Thrown } from './thrown.ts';

function isError(value: unknown): boolean {
  return value instanceof Error || Error.isError(value);
}

/** An error in a field, or in a list there, keeps more than its clone would. */
const nonErrors = recipes.filter((recipe) => {
  const { value } = build(recipe);
  return !(Array.isArray(value) ? Object.values(value) : [value]).some(isError);
});
const values = fc.record({ value: nonErrors });

function errorsWith(cause: fc.Arbitrary<Thrown | null>): fc.Arbitrary<Thrown> {
  const field = fc.tuple(fc.constantFrom('status', 'details', 'errors', 'toJSON', '__proto__', '0'), nonErrors);
  const kind = fc.constantFrom(...Object.keys(ERRORS));
  return fc.record({ kind, message: text, fields: fc.array(field, { maxLength: 3 }), cause });
}

const simpleErrors = errorsWith(fc.constant(null));
const anything = fc.oneof(simpleErrors, values, errorsWith(fc.oneof(values, simpleErrors, errorsWith(simpleErrors))));
const EXAMPLES = Object.keys(ERRORS).map((kind): [Thrown, Style] => [
  { kind, message: kind, fields: [], cause: null },
  'sync',
]);
/** An index is listed before every other key. */
EXAMPLES.push([{ value: { container: 'object', entries: [['7', { named: 'changingGetter' }]] } }, 'sync']);

function checkField(path: string, received: Error, key: string, sent: unknown): void {
  const expected = expectedOf(sent);
  const field = Object.getOwnPropertyDescriptor(received, key)?.value;
  same('Errors', `${path}.${key}`, describe(field), expected === REFUSED ? describe(undefined) : expected);
}

function checkError(path: string, received: unknown, thrown: Thrown): void {
  holds('Errors', received instanceof Error, `${path} is not an error`);
  if ('value' in thrown) {
    checkField(path, received, 'cause', buildThrown(thrown, 'received'));
    return;
  }
  const sent = buildThrown(thrown, 'received') as Error;
  holds(
    'Errors',
    received.stack?.includes('buildThrown'),
    `${path}.stack lacks the function that threw: ${received.stack}`,
  );
  same('Errors', `the name and message of ${path}`, [received.name, received.message], [sent.name, sent.message]);
  for (const [key, field] of Object.entries(sent)) checkField(path, received, key, field);
  if (thrown.cause === null) same('Errors', `${path}.cause`, received.cause, undefined);
  else if ('value' in thrown.cause) checkField(path, received, 'cause', sent.cause);
  else checkError(`${path}.cause`, received.cause, thrown.cause);
}

export async function checkThrowing(mode: Mode, runs: number): Promise<void> {
  await withSubject(mode, {}, ({ peer }) =>
    forAll(fc.tuple(anything, fc.constantFrom(...STYLES)), { runs, examples: EXAMPLES }, async ([thrown, style]) => {
      const error: unknown = await peer.ask('raise', { json: JSON.stringify(thrown), style }).catch((reason) => reason);
      holds('Errors', error instanceof CodedError, 'the request did not reject with a CodedError');
      const { code } = ('kind' in thrown ? buildThrown(thrown) : {}) as { code?: unknown };
      same('Errors', 'the code', error.code, typeof code === 'string' ? code : 'INTERNAL_ERROR');
      checkError('error', error, thrown);
      same('Faults', 'the incarnation', (await peer.ask('report', {})).incarnation, 1);
    }),
  );
}
