import type { Scenario } from '../scenario.ts';
import { INSTALLATION, SLOW_FILES } from '../slow-files.ts';
import { PRODUCT } from './common.ts';

const MANUAL = 'test/cluster/manual.integration.test.ts';

export const FILE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'modules',
    summary: 'The slow test files of single modules',
    when: [
      ...PRODUCT,
      'deploy/helm/',
      'test/ibc/ledger.integration.test.ts',
      'test/kubernetes/chart.integration.test.ts',
      'test/ledger-simulation/',
      'test/machine/',
      'test/raintree/',
      'test/simulation/',
      'test/sql/',
      'test/upgrade/',
    ],
    files: SLOW_FILES,
    short: { seconds: 600, cpuSeconds: 1_100 },
  },
  {
    name: 'node',
    summary: 'One or two real nodes: actor crashes, bad input, relays, a remote signer',
    when: [
      ...PRODUCT,
      'test/node/',
      'test/support/',
      'docs/byron/',
      'docs/ibc/',
      'docs/relays/',
      'docs/develop/light-client.md',
      'docs/operate/backups.md',
      'docs/operate/groups.md',
      'docs/operate/replication.md',
    ],
    files: ['test/node/'],
    except: INSTALLATION,
    short: { seconds: 290, cpuSeconds: 520 },
  },
  {
    name: 'manual',
    summary: 'The commands of the README and the manual, pasted into a shell beside a local network',
    when: [
      'cli/',
      'local-network/',
      MANUAL,
      'README.md',
      'docs/localnet.md',
      'docs/operate/batches.md',
      'docs/operate/delegate.md',
      'docs/operate/governance.md',
      'docs/operate/referenda.md',
      'docs/operate/validator.md',
    ],
    files: [MANUAL],
    short: { seconds: 80, cpuSeconds: 130 },
  },
];
