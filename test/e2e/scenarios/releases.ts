import { chromium, programs } from '../requirements.ts';
import type { Scenario } from '../scenario.ts';
import { INSTALLATION } from '../slow-files.ts';
import {
  BROADCAST,
  BUILD,
  CONSENSUS,
  LEDGER,
  pocket,
  RELEASE_0_1,
  RELEASE_0_5,
  RELEASE_0_6,
  SPEC_REPORTER,
} from './common.ts';

const RELEASED_PROGRAMS = ['--peer', RELEASE_0_6, '--client', RELEASE_0_6];

export const RELEASE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'installation',
    summary: 'The npm package, the embedded database server, and the page that a node serves',
    when: [
      ...BUILD,
      ...INSTALLATION,
      'runtime/index.ts',
      'runtime/library/',
      'runtime/io/postgres/',
      'sdk/',
      'web/',
      'examples/',
      'docs/develop/actors.md',
      'docs/develop/client.md',
      'docs/develop/exchange.md',
      'docs/operate/offline-signing.md',
    ],
    files: INSTALLATION,
    short: { seconds: 170, cpuSeconds: 260 },
  },
  {
    name: 'client-package',
    summary: 'The client package in an empty project: TypeScript, Node.js, and the size of a Vite page',
    when: [
      ...pocket('api/'),
      'sdk/',
      'scripts/build/client.mjs',
      'scripts/build/portable.mjs',
      'scripts/release/',
      'test/release/client-package.ts',
    ],
    command: [SPEC_REPORTER, 'dist/test/release/client-package.js'],
    short: { seconds: 45, cpuSeconds: 45 },
    needs: [chromium],
  },
  {
    name: 'release',
    summary: 'Builds the release, and runs the archive. As root, with umoci and crane, it also runs the images',
    when: [...BUILD, 'deploy/docker/', 'deploy/systemd/', 'test/release/'],
    command: [SPEC_REPORTER, 'dist/test/release/release.js'],
    short: { seconds: 120, cpuSeconds: 192 },
    needs: [programs('shasum')],
  },
  {
    name: 'upgrade',
    summary:
      'A network of an earlier release crosses every later protocol version, skips a feature, halts and is exported',
    when: [...LEDGER, ...pocket('consensus/', 'persistence/', 'signer/'), 'test/upgrade/'],
    command: ['dist/test/upgrade/main.js'],
    short: { seconds: 190, cpuSeconds: 310, args: [RELEASE_0_6, ...RELEASED_PROGRAMS] },
    // The client of 0.5.0 cannot read the genesis file that 0.6.0 writes.
    full: { seconds: 280, args: [RELEASE_0_1, ...RELEASED_PROGRAMS, '--client', RELEASE_0_5] },
  },
  {
    name: 'raintree-mixed',
    summary: 'Seven validators make blocks, two of which run an earlier release',
    when: [...BROADCAST, ...CONSENSUS, 'test/raintree/'],
    command: ['dist/test/raintree/main.js', 'mixed'],
    short: { seconds: 55, cpuSeconds: 85, args: [RELEASE_0_1] },
  },
];
