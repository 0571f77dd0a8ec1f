import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

/** Optimizes a method, and prints whether its code has survived some full collections. */
function survivesCollections(statement: string): boolean {
  const program = `import { keepShape } from '${new URL('./keep-shape.ts', import.meta.url)}';
class Counter {
  count = 0;
  constructor() { ${statement} }
  add() { return ++this.count; }
}
const { add } = Counter.prototype;
const use = () => new Counter().add();
%PrepareFunctionForOptimization(add);
use();
%OptimizeFunctionOnNextCall(add);
use();
if (!%ActiveTierIsTurbofan(add)) throw new Error('not optimized');
for (let i = 0; i < 5; i++) gc();
console.log(%ActiveTierIsTurbofan(add));`;
  const flags = ['--expose-gc', '--allow-natives-syntax', '--input-type=module'];
  return JSON.parse(String(execFileSync(process.execPath, [...flags, '-e', program])));
}

test('V8 discards the optimized code of a class without instances, unless it calls keepShape', () => {
  assert.deepEqual(['', 'keepShape(this);'].map(survivesCollections), [false, true]);
});
