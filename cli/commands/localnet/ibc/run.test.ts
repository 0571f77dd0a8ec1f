import assert from 'node:assert/strict';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { runIbcLocalnet } from './run.ts';

test('options that cannot apply are refused', async () => {
  const base = { directory: temporaryDirectory(), json: false, script: '' };
  for (const [message, options] of [
    [/--full-nodes/, { fullNodes: 1 }],
    [/--sentries/, { sentries: true }],
    [/--load/, { load: 5 }],
    [/--chaos/, { chaos: { mode: 'all', seed: 1 } }],
    [/--service/, { services: { '0021': 'http://127.0.0.1:1' } }],
    [/--sample/, { sampled: ['0021'] }],
    [/--protocol-version 2/, { protocolVersion: 1 }],
  ] as const) {
    await assert.rejects(runIbcLocalnet({ ...base, ...options }), { code: 'USAGE', message });
  }
});
