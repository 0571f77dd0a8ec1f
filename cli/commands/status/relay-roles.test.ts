import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { probeRelayRoles } from '#actors/pocket/relay/status/probe.ts';
import type { Role } from '#api/routes/relays/relay-status.ts';
import { homeLayout } from '#config/home-layout.ts';
import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { closeHttp, listenHttp, writeAddressFile } from '#runtime/io/http/listen.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { probeNode } from './probe.ts';
import { buildStatusReport, formatStatusReport } from './report.ts';

const NODE = { ready: true, height: 9, block_age_ms: 5 };
const backend = (state: string, cause = '') => ({
  ready: state === 'up',
  backend: { state, cause, calls: 0, streams: 0 },
});
const SERVICER = {
  ready: true,
  node: NODE,
  store: { ready: true, cause: '' },
  services: { '0021': backend('up') },
  servicers: { ab: { state: 'staked', services: ['0021'] } },
  low_balance: [],
};
const METRICS = `# HELP potoroo_servicer_relays_total Relays.
potoroo_servicer_relays_total{service="0021",code="0",actor="servicer"} 40
potoroo_servicer_relays_total{service="0021",code="5",actor="servicer"} 2
potoroo_servicer_relays_counted_total{service="0021",actor="servicer"} 7
potoroo_gateway_requests_total{service="",status="502"} 4
potoroo_fisherman_samples_total{service="0021",result="correct"} 3
potoroo_fisherman_samples_total{service="0001",result="correct"} 1
`;

/** A home with the keys of one role and no node. */
function createHome(context: TestContext, role: Role) {
  const layout = homeLayout(temporaryDirectory());
  mkdirSync(join(layout.keys, role), { recursive: true });
  const status = async () => buildStatusReport(await probeNode(layout), 0, await probeRelayRoles(layout, null));
  return {
    layout,
    status,
    reasons: async () => (await status()).problems.map(({ reason }) => reason),
    lock: () => acquireLock(layout.partLock(role), role),
    /** Answers in place of the role. */
    async serve(readiness: () => unknown): Promise<void> {
      const server = createServer(({ url }, response) =>
        response.end(url === '/metrics' ? METRICS : JSON.stringify(readiness())),
      );
      context.after(() => closeHttp(server));
      const address_file = role === 'servicer' ? layout.relaysAddress : layout.gatewayAddress;
      const url = await listenHttp(server, { host: '127.0.0.1', port: 0, section: role, address_file });
      writeAddressFile(layout.partMetricsAddress(role), url);
    },
  };
}

test("status follows a servicer's home from stopped to ready and back", async (context) => {
  const home = createHome(context, 'servicer');
  assert.deepEqual(await home.reasons(), ['servicer: NOT_RUNNING']);
  const release = home.lock();
  assert.equal((await home.status()).exit, 3);
  await home.serve(() => SERVICER);
  mkdirSync(home.layout.relays);
  const earnings = { settled: { relays: 30, claimed: '1260', paid: '1071', lost: 1 }, sessions: [] };
  writeFileSync(join(home.layout.relays, 'earnings.json'), JSON.stringify(earnings));
  const report = await home.status();
  assert.deepEqual([report.exit, report.servicer?.traffic?.errors], [0, { BACKEND_DOWN: 2 }]);
  assert.deepEqual(formatStatusReport(report), [
    'state    this home has no node',
    `servicer ready at height 9; process ${process.pid}`,
    '  keys   1 staked',
    '  0021   backend up; relays: 42, failed: 2',
    '  earned 1071 uPOKT; relays paid: 29, lost: 1',
    'problem  none',
  ]);
  release();
  assert.deepEqual(await home.reasons(), ['servicer: NOT_RUNNING']);
});

test('a card that reduces the pay is a problem, and so is a fine for a day', async (context) => {
  const home = createHome(context, 'servicer');
  home.lock();
  await home.serve(() => SERVICER);
  mkdirSync(home.layout.relays);
  const card = { servicer: 'ab', samples: 100, since_height: '1' };
  const save = (noticed_ms: number): void => {
    const earnings = {
      settled: { relays: 2, claimed: '9000', paid: '3000', lost: 1 },
      sessions: [],
      days: [{ day: '2027-01-01', service: '0021', relays: 2, lost: 1, paid: '3000', fees: '4000', fines: '500' }],
      cards: [
        { ...card, service: '0001', correct: 95, score_ppm: 950_000, pay_ppm: 1_000_000 },
        { ...card, service: '0021', correct: 10, score_ppm: 100_000, pay_ppm: 0 },
      ],
      last_fine: { servicer: 'ab', session_height: '20', noticed_ms },
    };
    writeFileSync(join(home.layout.relays, 'earnings.json'), JSON.stringify(earnings));
  };
  const lowScore = 'servicer: LOW_SCORE: ab, service 0021, a score of 10 % leaves 0 % of the pay';
  save(Date.now());
  assert.deepEqual(await home.reasons(), ['servicer: FINED: ab, no proof for the session at height 20', lowScore]);
  assert.ok(
    formatStatusReport(await home.status()).includes('  net    -1500 uPOKT since 2027-01-01; fees: 4000, fines: 500'),
  );
  save(Date.now() - 86_400_000);
  assert.deepEqual(await home.reasons(), [lowScore]);
});

test('each fault of a servicer is a problem, and an unexpected response is one too', async (context) => {
  const home = createHome(context, 'servicer');
  let readiness: unknown = {
    ready: false,
    node: { ...NODE, ready: false },
    store: { ready: false, cause: 'VALKEY_FULL' },
    services: { E001: backend('down', 'ECONNREFUSED'), E002: backend('missing'), E003: backend('unknown') },
    servicers: { ab: { state: 'paused', services: [] } },
    low_balance: [],
  };
  home.lock();
  await home.serve(() => readiness);
  assert.deepEqual(await home.reasons(), [
    'servicer: NODE_BEHIND',
    'servicer: VALKEY_FULL',
    'servicer: BACKEND_DOWN: service E001, ECONNREFUSED',
    'servicer: BACKEND_MISSING: service E002',
    'servicer: KEY_PAUSED: ab',
  ]);
  readiness = 'another program';
  assert.deepEqual(await home.reasons(), ['servicer: NOT_RESPONDING']);
});

test('a gateway that is ready only by its fallback has a problem, and a missing node hides its consequences', async (context) => {
  const home = createHome(context, 'gateway');
  const service = { ready: true, cause: 'NO_APPLICATION', has_fallback: true, session_height: null, servicers: {} };
  const readiness = { ready: true, node: NODE, services: { '0021': service }, applications: { not_delegated: 1 } };
  home.lock();
  await home.serve(() => readiness);
  assert.ok(formatStatusReport(await home.status()).includes('  requests without an answer: 4'));
  assert.deepEqual(await home.reasons(), [
    'gateway: APPLICATION_NOT_DELEGATED: 1 of gateway.applications',
    'gateway: NO_APPLICATION: service 0021, which now uses its fallback URL',
  ]);
  readiness.node = { ...NODE, ready: false };
  assert.deepEqual(await home.reasons(), ['gateway: NODE_UNREACHABLE']);
});

test("a fisherman's home is healthy while the fisherman runs", async (context) => {
  const home = createHome(context, 'fisherman');
  assert.deepEqual(await home.reasons(), ['fisherman: NOT_RUNNING']);
  home.lock();
  await home.serve(() => null);
  const { exit, fisherman } = await home.status();
  assert.deepEqual([exit, fisherman?.samples], [0, { correct: 4 }]);
});

test("unused keys in a node's home are not a role", async (context) => {
  const { layout } = createHome(context, 'servicer');
  const roles = await probeRelayRoles(layout, { actors: ['rpc'] });
  assert.deepEqual(roles, { servicer: null, gateway: null, fisherman: null });
});
