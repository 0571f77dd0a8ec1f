import { mountNamespace } from '../requirements.ts';
import type { Scenario } from '../scenario.ts';
import { BROADCAST, CONSENSUS, FIXED_SEED, LEDGER, NODE, pocket, STORAGE } from './common.ts';

const LEDGER_SIMULATION = [...LEDGER, ...pocket('persistence/core/'), 'test/ledger-simulation/'];

export const FAULT_SCENARIOS: readonly Scenario[] = [
  {
    name: 'simulation',
    summary: 'The consensus core with 4 to 10 validators, under simulated faults',
    when: [...CONSENSUS, 'test/simulation/'],
    command: ['dist/test/simulation/run.js', '--nodes', '4..10'],
    short: { seconds: 30, cpuSeconds: 30, args: ['--seeds', '1..100'] },
    full: { seconds: 2_700, args: ['--seeds', '1..10000'] },
  },
  {
    name: 'topologies',
    summary: 'Up to 100 simulated validators with sentries and full nodes, within bounds on recovery and traffic',
    when: [...CONSENSUS, ...pocket('p2p/core/', 'rpc/core/'), 'test/simulation/'],
    command: ['dist/test/simulation/run.js', '--topology'],
    short: { seconds: 60, cpuSeconds: 60, args: ['--seeds', '1..30'] },
    full: { seconds: 2_700, args: ['--seeds', '1..1000'] },
  },
  {
    name: 'ledger-simulation',
    summary: 'The ledger and the leader schedule, against a holder of a third of the stake',
    when: LEDGER_SIMULATION,
    command: ['dist/test/ledger-simulation/run.js'],
    short: { seconds: 60, cpuSeconds: 60, args: ['--seeds', '1..91', '--jobs', '1'] },
    full: { seconds: 480, args: ['--seeds', '1..1000'] },
  },
  {
    name: 'ledger-attacks',
    summary: 'The ledger simulator catches each broken rule, and its long attacks fail',
    when: LEDGER_SIMULATION,
    files: ['test/ledger-simulation/broken-rules.integration.test.ts', 'test/ledger-simulation/strategies.integration.test.ts'],
    short: { seconds: 85, cpuSeconds: 115 },
  },
  {
    name: 'storm',
    summary: 'Nodes and databases are killed, rolled back and pruned under load',
    when: [...NODE, ...STORAGE, ...CONSENSUS, 'test/storm/'],
    command: ['dist/test/storm/main.js'],
    short: { seconds: 50, cpuSeconds: 88, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 1_200, args: ['--blows', '200'] },
  },
  {
    name: 'storm-shared',
    summary: 'The crash test, with all nodes on one badly configured PostgreSQL server',
    when: [...STORAGE, 'test/storm/'],
    command: ['dist/test/storm/main.js', '--own'],
    short: { seconds: 50, cpuSeconds: 88, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 1_200, args: ['--blows', '200'] },
  },
  {
    name: 'sweep',
    summary: 'A validator is killed at each step of signing, and never double-signs',
    when: [...CONSENSUS, ...pocket('signer/', 'keys/'), 'runtime/io/files/', 'test/killsweep/'],
    command: ['dist/test/killsweep/main.js'],
    short: { seconds: 60, cpuSeconds: 60, args: ['--points', '5', ...FIXED_SEED] },
    full: { seconds: 1_200 },
  },
  {
    name: 'sweep-storage',
    summary: 'A node is killed at each step of storing, and loses no acknowledged transaction',
    when: [...STORAGE, 'test/killsweep/'],
    command: ['dist/test/killsweep/main.js', '--storage'],
    short: { seconds: 25, cpuSeconds: 25, args: ['--points', '5', ...FIXED_SEED] },
    full: { seconds: 180, args: ['--points', '30'] },
  },
  {
    name: 'sweep-broken',
    summary: 'The sweep catches a validator whose disk ignores fsync',
    when: ['test/killsweep/'],
    command: ['dist/test/killsweep/main.js', '--broken'],
    short: { seconds: 30, cpuSeconds: 30 },
  },
  {
    name: 'full-disk',
    summary: 'A node stops before its disk is full, is pruned on a full one, and resumes',
    when: [...pocket('persistence/'), 'test/full-disk/'],
    command: ['dist/test/full-disk/main.js'],
    short: { seconds: 50, cpuSeconds: 35 },
    needs: [mountNamespace],
  },
  {
    name: 'raintree',
    summary: 'Broadcasts among real hosts, floods, and in the full size up to 10,000 simulated nodes',
    when: [...BROADCAST, 'test/raintree/'],
    command: ['--expose-gc', 'dist/test/raintree/main.js'],
    short: { seconds: 40, cpuSeconds: 20, args: ['sockets', 'floods'] },
    full: { seconds: 300, args: ['targets', 'sockets', 'floods'] },
  },
];
