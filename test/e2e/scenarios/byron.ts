import { byronFixtures, goFor, programs, python } from '../requirements.ts';
import { preparation, type Scenario } from '../scenario.ts';
import { FIXED_SEED } from './common.ts';

const BYRON = [
  'actors/byron/',
  'actors/nodes/byron.ts',
  'config/byron/',
  'cli/commands/byron/',
  'local-network/byron/',
];
const PEERS = 'dist/test/peers/programs.js';
const GOUROBOROS = preparation('gouroboros', PEERS, 'buildGouroboros');
const PALLAS = preparation('pallas', PEERS, 'buildPallas');
const PYTHON_CARDANO = preparation('python-cardano', PEERS, 'installPythonCardano');

export const BYRON_SCENARIOS: readonly Scenario[] = [
  {
    name: 'byron-schedule',
    summary: 'Byron leaders miss almost none of their slots, while one is down for an epoch',
    when: [...BYRON, 'test/storm/byron/'],
    command: ['dist/test/storm/byron/main.js', 'turns'],
    short: { seconds: 320, cpuSeconds: 65, args: ['--slots', '300'] },
    full: { seconds: 540, args: ['--nodes', '7'] },
    coveredBy: 'byron-crashes',
  },
  {
    name: 'byron-crashes',
    summary: 'Byron leaders are killed while they make blocks, and take their turns again',
    when: [...BYRON, 'test/storm/byron/'],
    command: ['dist/test/storm/byron/main.js', 'blows'],
    short: { seconds: 25, cpuSeconds: 20, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 200 },
  },
  {
    name: 'byron-sync',
    summary: 'A Byron node is killed while it syncs',
    when: [...BYRON, 'test/storm/byron/'],
    command: ['dist/test/storm/byron/main.js', 'sync'],
    short: { seconds: 34, cpuSeconds: 45, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 200 },
  },
  {
    name: 'peers',
    summary: 'A Byron node with programs built on gouroboros and pallas',
    when: ['actors/byron/network/', 'test/peers/'],
    command: ['dist/test/peers/run.js'],
    short: { seconds: 10, cpuSeconds: 5 },
    needs: [goFor('test/peers/gouroboros'), programs('cargo')],
    prepare: [GOUROBOROS, PALLAS],
  },
  {
    name: 'peers-legacy',
    summary: 'The Byron proxy with the legacy transport of python-cardano',
    when: ['actors/byron/legacy/', 'test/peers/'],
    command: ['dist/test/peers/legacy.js'],
    short: { seconds: 35, cpuSeconds: 30 },
    needs: [python, programs('cc'), byronFixtures],
    prepare: [PYTHON_CARDANO],
  },
];
