import { chromium, python, valkey } from '../requirements.ts';
import { preparation, type Scenario } from '../scenario.ts';
import { API, FIXED_SEED, pocket, RELAYS, RELEASE_0_1, RELEASE_0_5, SPEC_REPORTER } from './common.ts';

const ETHEREUM_CLIENTS = preparation('ethereum-clients', 'dist/test/relays/clients.js', 'installJavaScriptClients');
const WEB3_PY = preparation('web3-py', 'dist/test/relays/clients.js', 'installPythonClient');
const GATEWAY_SIMULATION = [...pocket('gateway/', 'relay/wire/'), 'test/gateway-simulation/'];

export const RELAY_SCENARIOS: readonly Scenario[] = [
  {
    name: 'relays',
    summary: 'viem, ethers and web3.py use a gateway, with crashes, bad servicers, filters and subscriptions',
    when: [...RELAYS, ...pocket('miner/', 'utility/core/relays/')],
    command: ['dist/test/relays/main.js'],
    short: { seconds: 220, cpuSeconds: 120, args: ['--sessions', '2', '--blows', '5', ...FIXED_SEED] },
    full: { seconds: 600 },
    needs: [python],
    prepare: [ETHEREUM_CLIENTS, WEB3_PY],
  },
  {
    name: 'cheats',
    summary: 'Dishonest servicers are never paid',
    when: [...RELAYS, ...pocket('miner/', 'utility/core/relays/')],
    command: ['dist/test/relays/cheats/main.js'],
    short: { seconds: 40, cpuSeconds: 60, args: ['--sessions', '3'] },
    full: { seconds: 360 },
  },
  {
    name: 'relayers',
    summary: 'Two relayers share one key on Valkey, which is a cluster in the full size',
    when: [...RELAYS, ...pocket('relay/shared-log/', 'miner/'), 'runtime/io/valkey/'],
    command: ['dist/test/relays/relayers.js'],
    short: { seconds: 65, cpuSeconds: 45 },
    full: { seconds: 120, args: ['--cluster'] },
    needs: [valkey],
  },
  {
    name: 'reorganizations',
    summary: 'viem and ethers get exactly the canonical logs from Ethereum nodes that lag, reorganize and fail',
    when: RELAYS,
    command: ['dist/test/relays/reorganizations.js'],
    short: { seconds: 30, cpuSeconds: 25 },
    full: { seconds: 120, args: ['--steps', '300'] },
    prepare: [ETHEREUM_CLIENTS],
  },
  {
    name: 'gateway-simulation',
    summary: 'Gateways keep their guarantees in front of simulated backends that lag, reorganize and fail',
    when: GATEWAY_SIMULATION,
    command: ['dist/test/gateway-simulation/run.js'],
    short: { seconds: 30, cpuSeconds: 35, args: ['--seeds', '1..200', '--jobs', '1'] },
    full: { seconds: 210, args: ['--seeds', '1..2000'] },
  },
  {
    name: 'gateway-rules',
    summary: 'The gateway simulator catches each broken rule, and no earlier bug has returned',
    when: GATEWAY_SIMULATION,
    files: ['test/gateway-simulation/broken-rules.integration.test.ts', 'test/gateway-simulation/cases.integration.test.ts'],
    short: { seconds: 20, cpuSeconds: 25 },
  },
  {
    name: 'mining',
    summary: 'Relay mining logs a tenth of the relays, and pays for all',
    when: [...pocket('miner/', 'chain/relays/', 'utility/core/relays/'), 'test/relays/', 'test/support/relays/'],
    command: ['dist/test/relays/mining.js'],
    short: { seconds: 105, cpuSeconds: 70, args: ['--sessions', '12'] },
    full: { seconds: 350 },
  },
  {
    name: 'fisherman',
    summary: 'A fisherman that is killed in every session finds the lying servicer',
    when: [...RELAYS, ...pocket('fisherman/'), 'cli/commands/fisherman/'],
    command: ['dist/test/relays/fisherman.js'],
    short: { seconds: 100, cpuSeconds: 100 },
  },
  {
    name: 'relay-compatibility',
    summary: 'Gateways and servicers work with those of an earlier release',
    when: RELAYS,
    command: ['dist/test/relays/compatibility.js'],
    short: { seconds: 40, cpuSeconds: 30, args: [RELEASE_0_5] },
    full: { seconds: 60, args: [RELEASE_0_1] },
  },
  {
    name: 'payments',
    summary: 'A program that is killed pays exactly once, through a balancer whose nodes lag, restart and prune',
    when: [...API, ...pocket('utility/core/mempool/'), 'sdk/', 'test/payments/', 'docs/develop/client.md'],
    command: ['dist/test/payments/main.js'],
    short: { seconds: 80, cpuSeconds: 140, args: ['--payments', '120', ...FIXED_SEED] },
    full: { seconds: 400, args: ['--payments', '600'] },
  },
  {
    name: 'page',
    summary: 'Every view of the web page in Chromium: themes, sizes, accessibility, restarts, proofs',
    when: [...API, 'web/', 'scripts/build/page.mjs', 'test/page/'],
    command: [SPEC_REPORTER, 'dist/test/page/trial.js'],
    short: { seconds: 140, cpuSeconds: 210, args: ['--short'] },
    full: { seconds: 280 },
    needs: [chromium],
  },
];
