import type { Scenario } from '../scenario.ts';
import { BROADCAST, CONSENSUS, LEDGER, NODE, pocket, RELEASE_0_5, SPEC_REPORTER, STORAGE } from './common.ts';

export const NETWORK_SCENARIOS: readonly Scenario[] = [
  {
    name: 'generations',
    summary: 'A network with sentries, full nodes and delay, in which every node is replaced',
    when: [...NODE, ...CONSENSUS, ...BROADCAST, ...STORAGE, ...pocket('signer/'), 'test/generations/'],
    command: ['dist/test/generations/main.js'],
    short: { seconds: 220, cpuSeconds: 390, args: ['--size', 'short'] },
    full: { seconds: 500, args: ['--size', 'full', '--released', RELEASE_0_5] },
  },
  {
    name: 'cluster',
    summary: 'Real networks: staking, outages, sync, two nodes with one key',
    when: [...NODE, ...CONSENSUS, ...LEDGER, ...pocket('p2p/', 'rpc/'), 'local-network/', 'test/cluster/'],
    files: ['test/cluster/'],
    except: ['test/cluster/manual.integration.test.ts'],
    short: { seconds: 260, cpuSeconds: 380 },
  },
  {
    name: 'sentries',
    summary: 'A validator is hidden as the manual says, and votes while a sentry is frozen',
    when: [...BROADCAST, 'test/sentries/', 'docs/operate/sentries.md'],
    command: [SPEC_REPORTER, 'dist/test/sentries/recipe.js'],
    short: { seconds: 45, cpuSeconds: 65 },
  },
];
