import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { LIMIT_MS } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';

/** The built operator, with an API server that is down, logs the system's reason. */
export async function checkOutage(): Promise<void> {
  const address = `127.0.0.1:${await refusingPort()}`;
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-operator-'));
  const KUBECONFIG = join(directory, 'kubeconfig');
  const config = {
    'current-context': 'down',
    contexts: [{ name: 'down', context: { cluster: 'down' } }],
    clusters: [{ name: 'down', cluster: { server: `https://${address}` } }],
  };
  writeFileSync(KUBECONFIG, JSON.stringify(config));
  const operator = spawn(process.execPath, [join(ROOT, 'operator/dist/main.js'), '--health-port', '0'], {
    env: { ...process.env, KUBECONFIG },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(operator, 'exit');
  try {
    const lines = on(createInterface(operator.stderr), 'line', { signal: AbortSignal.timeout(LIMIT_MS) });
    for await (const [line] of lines) {
      if (!line.includes('OPERATOR_API_FAILED')) continue;
      assert.ok(line.endsWith(`Cannot list PotorooNetworks: connect ECONNREFUSED ${address}`), line);
      return;
    }
  } finally {
    operator.kill();
    await exited;
    rmSync(directory, { recursive: true });
  }
}
