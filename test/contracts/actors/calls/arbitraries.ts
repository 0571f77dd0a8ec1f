import * as fc from '#runtime/testing/fast-check.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { CONTAINERS, CONVERTED_VALUES, instanceOf, LIMIT_VALUES, ODD_VALUES, type Recipe, VIEWS } from './recipe.ts';

const ODD_KEYS = ['__proto__', 'constructor', 'toJSON', 'toString', 'hasOwnProperty', 'length', '', '0', '7', '-0'];
const unit = fc.constantFrom('a', '\0', '"', '\\', 'é', '€', '\ufeff', '\ud83d', '\ude00', '\uffff');

export const text = fc.oneof(fc.string(), fc.string({ unit }), fc.string({ unit, minLength: 60, maxLength: 300 }));
const key = fc.oneof(fc.constantFrom('a', 'b', 'c'), fc.constantFrom(...ODD_KEYS), text);

const leaf: fc.Arbitrary<Recipe> = fc.oneof(
  { weight: 12, arbitrary: fc.oneof(text, fc.integer(), fc.jsonValue({ maxDepth: 1 })).map((json) => ({ json })) },
  { weight: 6, arbitrary: fc.record({ named: fc.constantFrom(...Object.keys(ODD_VALUES)) }) },
  { weight: 3, arbitrary: fc.record({ view: fc.constantFrom(...Object.keys(VIEWS)), length: fc.nat(4) }) },
  { weight: 3, arbitrary: fc.record({ earlier: fc.nat(8) }) },
  { weight: 3, arbitrary: fc.record({ converted: fc.constantFrom(...Object.keys(CONVERTED_VALUES)) }) },
  { weight: 1, arbitrary: fc.record({ named: fc.constantFrom(...Object.keys(LIMIT_VALUES)) }) },
);

function containerOf(entry: fc.Arbitrary<Recipe>): fc.Arbitrary<Recipe> {
  return fc.record({
    container: fc.oneof(fc.constantFrom('object', 'array'), fc.constantFrom(...CONTAINERS)),
    entries: fc.array(fc.tuple(key, entry), { maxLength: 4 }),
  });
}

export const recipes = fc.oneof(leaf, containerOf(leaf));
export const bodies = containerOf(fc.oneof(leaf, containerOf(recipes)));

function bodyWith(value: Recipe): Recipe {
  return { container: 'object', entries: [['value', value]] };
}

const EXAMPLES: readonly Recipe[] = [
  ...Object.keys(VIEWS).map((view) => ({ view, length: 3 })),
  ...Object.keys({ ...ODD_VALUES, ...LIMIT_VALUES }).map((named) => ({ named })),
  ...Object.keys(CONVERTED_VALUES).map((converted) => ({ converted })),
  ...CONTAINERS.map(
    (container): Recipe => ({
      container,
      entries: [
        ['a', { earlier: 0 }],
        ['b', { converted: 'url' }],
      ],
    }),
  ),
  ...ODD_KEYS.map((odd) => ({ json: { [odd]: 1 } })),
];

/** Every global class that needs no argument, so that those of a new Node.js are tested too. */
function globalClasses(): Recipe[] {
  const canMake = (name: string) => attempt(() => !('toJSON' in (instanceOf(name) as object)));
  // The constructor of `Buffer` is deprecated.
  const names = Object.getOwnPropertyNames(globalThis).filter((name) => /^[A-Z]/.test(name) && name !== 'Buffer');
  return names.filter(canMake).map((global) => ({ global }));
}

/** Each odd value alone, because one with nothing else odd may take a faster path: at the top, in a field and deeper. */
export function examples(): Recipe[] {
  const inList = (value: Recipe): Recipe => ({ container: 'array', entries: [['', value]] });
  return [...EXAMPLES, ...globalClasses()].flatMap((value) => [value, bodyWith(value), bodyWith(inList(value))]);
}
