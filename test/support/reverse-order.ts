/**
 * `npm test -- --reverse` preloads this module. It reverses the tests of each file and suite, which shows a test that
 * depends on another. The steps of a test (`t.test`) keep their order.
 */
import { createRequire, syncBuiltinESMExports } from 'node:module';

type Declare = (...parameters: unknown[]) => unknown;
const runner = createRequire(import.meta.url)('node:test') as Record<'test' | 'it' | 'describe', Declare>;

/** The declarations that are held back: those of the suite being declared, or else those of the file. */
let held: (() => unknown)[] = [];

function declareHeld(): void {
  for (const declare of held.splice(0).reverse()) declare();
}

function reversedSuite(body: Declare): Declare {
  return (...parameters) => {
    const outer = held;
    held = [];
    body(...parameters);
    declareHeld();
    held = outer;
  };
}

for (const name of ['test', 'it', 'describe'] as const) {
  const declare = runner[name];
  runner[name] = (...parameters) => {
    if (name === 'describe') parameters.push(reversedSuite(parameters.pop() as Declare));
    if (held.push(() => declare(...parameters)) === 1) setImmediate(declareHeld);
  };
}
syncBuiltinESMExports();
