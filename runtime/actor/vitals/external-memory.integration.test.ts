import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

/** Creates and drops 100 memories in one task, and collects garbage in that task. */
function dropMemories(pages: number): { countedPages: number; hasRunMicrotask: boolean } {
  const program = `import { countWasmMemories, externalBytes } from ${JSON.stringify(import.meta.resolve('./external-memory.ts'))};
countWasmMemories();
let hasRunMicrotask = false;
queueMicrotask(() => (hasRunMicrotask = true));
for (let i = 0; i < 100; i++) new WebAssembly.Memory({ initial: 0, maximum: 4096, shared: true }).grow(${pages});
gc();
console.log(JSON.stringify({ countedPages: externalBytes({ external_memory: 0 }) / 65536, hasRunMicrotask }));`;
  return JSON.parse(String(execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '-e', program])));
}

test('counting keeps few of the memories that a task drops, and runs no microtask early', () => {
  for (const [pages, maxKept] of [
    [1, 16],
    [1_024, 1],
  ] as const) {
    const { countedPages, hasRunMicrotask } = dropMemories(pages);
    assert.ok(countedPages <= maxKept * pages, `${countedPages / pages} memories of ${pages} pages`);
    assert.equal(hasRunMicrotask, false);
  }
});
