import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type NodeConfigInput, nodeConfigSchema } from '#config/schema.ts';
import { SMALL_MACHINE } from '#runtime/testing/machines.ts';
import { backoffGroup, childSpec } from './child-specs.ts';
import { requireMemory, withMemoryNeeds } from './memory-needs.ts';

const MB = 2 ** 20;
const ACTORS = ['persistence', 'utility', 'rpc', 'servicer', 'gateway'];

function limitsOf(actor: string, input: NodeConfigInput) {
  const config = nodeConfigSchema.parse({ ...input, supervision: { max_heap_mb: 256, max_external_mb: 1_024 } });
  const group = backoffGroup(config, actor, [childSpec(config.supervision, `pocket/${actor}`, {})]);
  const { maxHeapMb, maxExternalMb } = withMemoryNeeds([group], config)[0]!.children[0]!.limits;
  return [maxHeapMb, maxExternalMb];
}

test("an actor's limits rise above its caches and buffers, and no other actor's do", () => {
  const small = { max_buffered_bytes: 40 * MB };
  for (const actor of ACTORS)
    assert.deepEqual(limitsOf(actor, { gateway: small, servicer: small }), [256, 1_024], actor);
  const large = { gateway: { ...small, cache_bytes: 300 * MB }, utility: { max_bytes: 1_024 * MB } };
  assert.deepEqual(limitsOf('gateway', large), [523, 1_024]);
  assert.deepEqual(limitsOf('utility', large), [3_120, 3_120]);
  assert.deepEqual(limitsOf('rpc', large), [256, 1_024]);
});

test('caches and buffers that outgrow the machine are refused, if their actor runs', () => {
  const check = (input: NodeConfigInput, actors = ACTORS) =>
    requireMemory(actors, nodeConfigSchema.parse(input), SMALL_MACHINE);
  check({});
  const cache = { gateway: { cache_bytes: 300 * MB } };
  check(cache, ['gateway']);
  assert.throws(() => check(cache), {
    code: 'MEMORY_TOO_SMALL',
    message: /524 MiB for gateway\.cache_bytes, utility\.max_bytes.* 512 MiB/,
  });
  const buffer = { servicer: { max_buffered_bytes: 513 * MB } };
  check(buffer, ['gateway']);
  assert.throws(() => check(buffer), { code: 'MEMORY_TOO_SMALL', message: /servicer\.max_buffered_bytes/ });
});
