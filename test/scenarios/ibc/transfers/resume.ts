import assert from 'node:assert/strict';
import { LocalNetwork } from '#test/support/networks/local-network.ts';

/** Interrupts `localnet --ibc` during the handshake. The next run must complete it, and the third reuse the link. */
export async function interruptAndResume(directory: string): Promise<void> {
  const first = new LocalNetwork(directory, '--ibc');
  try {
    await first.until('the handshake', () => first.output.includes('channel handshake: init'));
  } finally {
    await first.end();
  }
  assert.equal(await first.exit, 0, first.output);

  const reports = [];
  for (const options of [['--ibc'], []]) {
    const next = new LocalNetwork(directory, ...options, '--blocks', '2', '--json');
    assert.equal(await next.exit, 0, next.output);
    assert.equal(next.output.includes('linking:'), reports.length === 0, next.output);
    reports.push(JSON.parse(next.command.stdout));
  }
  assert.deepEqual(reports[1].link, reports[0].link);
  assert.ok(reports[1].a.height > reports[0].a.height);
}
