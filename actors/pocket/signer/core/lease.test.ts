import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { type NodeReport, REPORT_MS } from '../protocol.ts';
import { Lease } from './lease.ts';

const NODES = ['a', 'b', 'c'];
const HEALTHY: NodeReport = {
  height: 10n,
  isSyncing: false,
  hasQuorum: true,
  isStalled: false,
  isLeader: false,
  wasActive: true,
  wantsHandover: false,
};

const reports: fc.Arbitrary<NodeReport> = fc.record({
  height: fc.bigInt(8n, 11n),
  isSyncing: fc.boolean(),
  hasQuorum: fc.boolean(),
  isStalled: fc.boolean(),
  isLeader: fc.boolean(),
  wasActive: fc.boolean(),
  wantsHandover: fc.boolean(),
});

function leaseHeldByA(): Lease {
  const lease = new Lease({ nodes: NODES.length, firstTerm: 1, startedMs: 0 });
  assert.equal(lease.onReport('a', HEALTHY, HEALTHY.height, 0), 'vacant');
  return lease;
}

/** Both nodes report regularly, with the record at height 10. @returns the times of the takeovers */
function run(lease: Lease, fromMs: number, untilMs: number, holder: NodeReport, standby: NodeReport): number[] {
  const timesMs: number[] = [];
  for (let nowMs = fromMs; nowMs < untilMs; nowMs += REPORT_MS) {
    for (const node of ['a', 'b'])
      if (lease.onReport(node, lease.isHeldBy(node) ? holder : standby, 10n, nowMs)) timesMs.push(nowMs);
  }
  return timesMs;
}

test('whatever the nodes report, one holds the lease, and it goes with a new term to a node that can sign', async () => {
  const event = fc.tuple(fc.constantFrom(...NODES), fc.option(reports), fc.nat(1_500));
  const property = fc.property(fc.array(event, { maxLength: 60, size: 'max' }), (events) => {
    const lease = leaseHeldByA();
    let nowMs = 0;
    for (const [node, report, pauseMs] of events) {
      nowMs += pauseMs;
      const former = lease.holder!;
      const { term } = lease.roleOf(former, 10n, nowMs);
      if (report === null) lease.onDisconnected(node);
      const cause = report && lease.onReport(node, report, 10n, nowMs);
      if (cause) assert.ok(node !== former && !report.isSyncing && report.height >= 10n);
      const expected = (one: string) => (one === (cause ? node : former) ? term + Number(cause !== null) : 0);
      for (const one of NODES) assert.equal(lease.roleOf(one, 10n, nowMs).term, expected(one));
    }
  });
  await fc.assert(property, { seed: 1 });
});

test('a holder that signs at the height of the standby keeps the lease, however old its reports are', async () => {
  const property = fc.property(reports, fc.bigInt(1n, 10n), (report, height) => {
    const standby = { ...report, isStalled: false };
    fc.pre(standby.height <= 10n);
    assert.deepEqual(run(leaseHeldByA(), 0, 10_000, { ...HEALTHY, height }, standby), []);
  });
  await fc.assert(property, { seed: 1 });
});

test('in a long halt the lease moves ever more rarely, and a holder that lags afterwards still loses it at once', () => {
  const lease = leaseHeldByA();
  const stalled = { ...HEALTHY, isStalled: true };
  const timesMs = run(lease, 0, 600_000, stalled, stalled);
  const gapsSeconds = timesMs.map((atMs, at) => Math.floor((atMs - (timesMs[at - 1] ?? 0)) / 1_000));
  assert.deepEqual(gapsSeconds, [2, 4, 8, 16, 32, 64, 128, 128, 128]);
  run(lease, 600_000, 601_000, HEALTHY, HEALTHY);
  assert.equal(run(lease, 601_000, 604_000, HEALTHY, { ...HEALTHY, height: 11n }).length, 1);
});
