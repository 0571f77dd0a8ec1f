// @built: the example imports the package
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const EXAMPLE = fileURLToPath(new URL('../../../examples/prometheus.mjs', import.meta.url));
const LINE = /^(# (HELP|TYPE) \w+ .+|\w+\{actor="prometheus"(,le="([\d.]+|\+Inf)")?\} [\d.e-]+)$/;

test('the example serves the metrics of its calls, and ends at an interrupt', { timeout: 120_000 }, async (t) => {
  const example = spawn(process.execPath, [EXAMPLE, '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => example.kill('SIGKILL'));
  const [url] = await once(createInterface(example.stdout), 'line');
  let text = '';
  for (; !/^actor_running_seconds_count\S+ [1-9]/m.test(text); await sleep(20)) text = await (await fetch(url)).text();

  for (const line of text.trimEnd().split('\n')) assert.match(line, LINE);
  assert.match(text, /^actor_up\S+ 1$/m);
  assert.match(text, /^actor_waiting_seconds_bucket\S+le="60"\} [1-9]/m);
  example.kill('SIGINT');
  assert.deepEqual(await once(example, 'exit'), [0, null]);
});
