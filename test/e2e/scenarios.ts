/** The table of `npm run test:e2e`. See docs/develop/testing.md. */
import { byronFixtures, chromium, goFor, linux, mountNamespace, programs, python, valkey } from './requirements.ts';
import { type FileScenario, hasPrefix, type Release, type Scenario } from './scenario.ts';
import { SLOW_FILES } from './slow-files.ts';

/** The last release whose local network has relays and protocol version 1. */
const RELEASE_0_1: Release = { commit: '836d28e9' };
const RELEASE_0_5: Release = { commit: 'f55cd62b' };

const SPEC_REPORTER = '--test-reporter=spec';
/** Short sizes inject the same faults in every run, so that a commit does not fail by an unlucky draw. Full sizes draw a seed. */
const FIXED_SEED = ['--seed', '1'];

const pocket = (...paths: string[]): string[] => paths.map((path) => `actors/pocket/${path}`);
const RELAYS = [...pocket('gateway/', 'servicer/', 'chain/relays/'), 'test/relays/'];
const STORAGE = pocket('persistence/', 'utility/journal/');
const BYRON = ['actors/byron/', 'cli/commands/byron/'];
const KUBERNETES = ['cli/commands/kubernetes/', 'test/kubernetes/'];
const CONTROL_PLANE = [linux, programs('etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm')];
const INSTALLATION = [
  ...pocket('persistence/io/server/embedded.test.ts'),
  'test/node/package.test.ts',
  'test/node/page.test.ts',
];
const BROADCAST = [...pocket('p2p/'), 'test/raintree/'];

/** Scenarios start in this order. */
export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'modules',
    summary: 'The slow test files of single modules',
    when: 'always',
    ignoresBudget: true,
    files: SLOW_FILES,
    short: { seconds: 340 },
  },
  {
    name: 'node',
    summary: 'One or two real nodes: actor crashes, bad input, relays, a remote signer',
    when: 'always',
    ignoresBudget: true,
    files: ['test/node/'],
    except: INSTALLATION,
    short: { seconds: 210 },
  },
  {
    name: 'generations',
    summary: 'A network with sentries, full nodes and delay, in which every node is replaced',
    when: 'always',
    ignoresBudget: true,
    command: ['dist/test/generations/main.js'],
    short: { seconds: 210, args: ['--size', 'short'] },
    full: { seconds: 500, args: ['--size', 'full', '--released', RELEASE_0_5] },
  },
  {
    name: 'cluster',
    summary: 'Real networks: staking, outages, sync, two nodes with one key',
    when: 'always',
    files: ['test/cluster/'],
    except: ['test/cluster/manual.test.ts'],
    short: { seconds: 200 },
  },
  {
    name: 'installation',
    summary: 'The npm package, the embedded database server, and the page that a node serves',
    when: 'always',
    files: INSTALLATION,
    short: { seconds: 150 },
  },
  {
    name: 'relays',
    summary: 'viem, ethers and web3.py call an Ethereum node through a gateway, while every part is killed',
    when: 'always',
    command: ['dist/test/relays/main.js'],
    short: { seconds: 180, args: ['--sessions', '2', '--blows', '5', ...FIXED_SEED] },
    full: { seconds: 600 },
    cores: 1,
    needs: [python],
  },
  {
    name: 'simulation',
    summary: 'The consensus core with 4 to 10 validators, under simulated faults',
    when: 'always',
    command: ['dist/test/simulation/run.js', '--nodes', '4..10'],
    short: { seconds: 30, args: ['--seeds', '1..100'] },
    full: { seconds: 2_700, args: ['--seeds', '1..10000'] },
  },
  {
    name: 'ibc-transfers',
    summary: 'Transfers between two networks, while nodes and relayers are killed',
    when: 'always',
    command: ['dist/test/ibc/transfers/main.js'],
    short: { seconds: 90, args: ['--transfers', '50', '--validators', '2', ...FIXED_SEED] },
    full: { seconds: 480 },
    cores: 1,
  },
  {
    name: 'storm',
    summary: 'Nodes and databases are killed, rolled back and pruned under load',
    when: 'always',
    command: ['dist/test/storm/main.js'],
    short: { seconds: 75, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 1_200, args: ['--blows', '200'] },
    cores: 1,
  },
  {
    name: 'cheats',
    summary: 'Dishonest servicers are never paid',
    when: 'always',
    command: ['dist/test/relays/cheats/main.js'],
    short: { seconds: 60, args: ['--sessions', '3'] },
    full: { seconds: 360 },
    cores: 1,
  },
  {
    name: 'sweep',
    summary: 'A validator is killed at each step of signing, and never double-signs',
    when: 'always',
    command: ['dist/test/killsweep/main.js'],
    short: { seconds: 60, args: ['--points', '5', ...FIXED_SEED] },
    full: { seconds: 1_200 },
    cores: 1,
  },
  {
    name: 'page',
    summary: 'Every view of the web page in Chromium: themes, sizes, accessibility, restarts, proofs',
    when: 'always',
    command: [SPEC_REPORTER, 'dist/test/page/trial.js'],
    short: { seconds: 45, args: ['--short'] },
    full: { seconds: 90 },
    cores: 1,
    needs: [chromium],
  },
  {
    name: 'payments',
    summary: 'A program that is killed pays exactly once, through a balancer whose nodes lag, restart and prune',
    when: [...pocket('api/client/'), 'sdk/', 'test/payments/', 'docs/develop/client.md'],
    command: ['dist/test/payments/main.js'],
    short: { seconds: 90, args: FIXED_SEED },
    full: { seconds: 400, args: ['--payments', '600'] },
    cores: 1,
  },
  {
    name: 'storm-shared',
    summary: 'The crash test, with all nodes on one badly configured PostgreSQL server',
    when: [...STORAGE, 'test/storm/'],
    command: ['dist/test/storm/main.js', '--own'],
    short: { seconds: 75, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 1_200, args: ['--blows', '200'] },
    cores: 1,
  },
  {
    name: 'sweep-storage',
    summary: 'A node is killed at each step of storing, and loses no acknowledged transaction',
    when: [...STORAGE, 'test/killsweep/'],
    command: ['dist/test/killsweep/main.js', '--storage'],
    short: { seconds: 40, args: ['--points', '5', ...FIXED_SEED] },
    full: { seconds: 180, args: ['--points', '30'] },
    cores: 1,
  },
  {
    name: 'full-disk',
    summary: 'A node stops before its disk is full, is pruned on a full one, and resumes',
    when: [...pocket('persistence/'), 'test/full-disk/'],
    command: ['dist/test/full-disk/main.js'],
    short: { seconds: 50 },
    cores: 1,
    needs: [mountNamespace],
  },
  {
    name: 'sweep-broken',
    summary: 'The sweep catches a validator whose disk ignores fsync',
    when: ['test/killsweep/'],
    command: ['dist/test/killsweep/main.js', '--broken'],
    short: { seconds: 90, args: FIXED_SEED },
    full: { seconds: 240 },
    cores: 1,
  },
  {
    name: 'sentries',
    summary: 'A validator is hidden as the manual says, and votes while either sentry is frozen or dead',
    when: [...pocket('p2p/'), 'test/sentries/', 'docs/operate/sentries.md'],
    command: [SPEC_REPORTER, 'dist/test/sentries/recipe.js'],
    short: { seconds: 80 },
    cores: 1,
  },
  {
    name: 'raintree',
    summary: 'Broadcasts among real hosts, floods, and in the full size up to 10,000 simulated nodes',
    when: BROADCAST,
    command: ['--expose-gc', 'dist/test/raintree/main.js'],
    short: { seconds: 40, args: ['sockets', 'floods'] },
    full: { seconds: 300, args: ['targets', 'sockets', 'floods'] },
    cores: 1,
  },
  {
    name: 'raintree-mixed',
    summary: 'Seven validators make blocks, two of which run an earlier release',
    when: BROADCAST,
    command: ['dist/test/raintree/main.js', 'mixed'],
    short: { seconds: 120, args: [RELEASE_0_1] },
  },
  {
    name: 'upgrade',
    summary:
      'A network of an earlier release crosses every later protocol version, skips a feature, halts and is exported',
    when: [...pocket('chain/governance/', 'persistence/io/migrations'), 'test/upgrade/'],
    command: ['dist/test/upgrade/main.js'],
    short: { seconds: 200, args: [RELEASE_0_5] },
    full: { seconds: 240, args: [RELEASE_0_1] },
  },
  {
    name: 'recovery',
    summary: 'Two of four validators restart a chain as the manual says, and its IBC vouchers go home',
    when: [...pocket('chain/genesis/', 'persistence/io/genesis/'), 'test/recovery/', 'docs/operate/restart.md'],
    command: ['dist/test/recovery/main.js'],
    short: { seconds: 200 },
    full: { seconds: 200, args: ['--split'] },
  },
  {
    name: 'checkpoints',
    summary: 'IBC checkpoints through crashes, a change of validators and false votes',
    when: [...pocket('checkpointer/', 'utility/core/checkpoints/', 'persistence/io/checkpoints/'), 'test/checkpoints/'],
    command: [SPEC_REPORTER, 'dist/test/checkpoints/network.js'],
    short: { seconds: 150 },
  },
  {
    name: 'ibc',
    summary: 'Tokens travel to and from ibc-go 8 and 10. The first run compiles both for several minutes',
    when: [...pocket('chain/ibc/', 'ibc-relayer/', 'utility/core/ibc/'), 'test/ibc/cosmos/', 'test/ibc/go/'],
    command: ['dist/test/ibc/cosmos/main.js'],
    short: { seconds: 120, args: ['proofs', 'transfers'] },
    full: { seconds: 600 },
    needs: [programs('go')],
  },
  {
    name: 'ibc-relayer',
    summary: 'The relayer clears a backlog through faulty endpoints, and a client on ibc-go 10 is recovered',
    when: [...pocket('ibc-relayer/'), 'cli/commands/ibc/', 'test/ibc/relayer/', 'docs/ibc/recovery.md'],
    command: ['dist/test/ibc/relayer/main.js'],
    short: { seconds: 180 },
    needs: [programs('go')],
  },
  {
    name: 'relayers',
    summary: 'Two relayers share one key on Valkey, which is a cluster in the full size',
    when: [...pocket('shared-log/', 'miner/', 'servicer/'), 'runtime/valkey/', 'test/relays/relayers.ts'],
    command: ['dist/test/relays/relayers.js'],
    short: { seconds: 120 },
    full: { seconds: 120, args: ['--cluster'] },
    cores: 1,
    needs: [valkey],
  },
  {
    name: 'subscriptions',
    summary: 'Subscriptions and streams survive session changes and killed servicers',
    when: RELAYS,
    command: ['dist/test/relays/subscriptions.js'],
    short: { seconds: 150, args: ['--sessions', '3'] },
    full: { seconds: 300 },
    cores: 1,
  },
  {
    name: 'reorganizations',
    summary: 'Clients get exactly the canonical logs from Ethereum nodes that lag, reorganize and fail',
    when: RELAYS,
    command: ['dist/test/relays/reorganizations.js'],
    short: { seconds: 40 },
    full: { seconds: 120, args: ['--steps', '300'] },
    cores: 1,
  },
  {
    name: 'quality',
    summary: 'The gateway avoids a bad servicer, and filters survive a killed one',
    when: [...pocket('gateway/'), 'test/relays/quality.ts'],
    command: ['dist/test/relays/quality.js'],
    short: { seconds: 180 },
    cores: 1,
  },
  {
    name: 'mining',
    summary: 'Relay mining logs a tenth of the relays, and pays for all',
    when: [...pocket('miner/', 'utility/core/relays/'), 'test/relays/mining.ts'],
    command: ['dist/test/relays/mining.js'],
    short: { seconds: 180 },
  },
  {
    name: 'fisherman',
    summary: 'A fisherman that is killed in every session finds the lying servicer',
    when: [...pocket('fisherman/'), 'test/relays/fisherman.ts'],
    command: ['dist/test/relays/fisherman.js'],
    short: { seconds: 120 },
    cores: 1,
  },
  {
    name: 'relay-compatibility',
    summary: 'Gateways and servicers work with those of an earlier release',
    when: RELAYS,
    command: ['dist/test/relays/compatibility.js'],
    short: { seconds: 60, args: [RELEASE_0_5] },
    full: { seconds: 60, args: [RELEASE_0_1] },
    cores: 1,
  },
  {
    name: 'byron-schedule',
    summary: 'Byron leaders take their slots in turn',
    when: [...BYRON, 'test/storm/byron/'],
    command: ['dist/test/storm/byron/main.js', 'turns'],
    short: { seconds: 320, args: ['--slots', '300'] },
    full: { seconds: 540, args: ['--nodes', '7'] },
    cores: 1,
  },
  {
    name: 'byron-crashes',
    summary: 'Byron leaders are killed while they make blocks',
    when: [...BYRON, 'test/storm/byron/'],
    command: ['dist/test/storm/byron/main.js', 'blows'],
    short: { seconds: 30, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 200 },
    cores: 1,
  },
  {
    name: 'byron-sync',
    summary: 'A Byron node is killed while it syncs',
    when: [...BYRON, 'test/storm/byron/'],
    command: ['dist/test/storm/byron/main.js', 'sync'],
    short: { seconds: 30, args: ['--blows', '5', ...FIXED_SEED] },
    full: { seconds: 200 },
    cores: 1,
  },
  {
    name: 'peers',
    summary: 'A Byron node with programs built on gouroboros and pallas',
    when: ['actors/byron/network/', 'test/peers/'],
    command: ['dist/test/peers/run.js'],
    short: { seconds: 30 },
    needs: [goFor('test/peers/gouroboros'), programs('cargo')],
  },
  {
    name: 'peers-legacy',
    summary: 'The Byron proxy with the legacy transport of python-cardano',
    when: ['actors/byron/legacy/', 'test/peers/'],
    command: ['dist/test/peers/legacy.js'],
    short: { seconds: 60 },
    cores: 1,
    needs: [python, programs('cc'), byronFixtures],
  },
  {
    name: 'kubernetes',
    summary: 'The Helm chart on a real control plane',
    when: ['deploy/helm/', ...KUBERNETES],
    command: ['dist/test/kubernetes/main.js', 'chart', 'sentries', 'released'],
    short: { seconds: 300, args: ['--released', RELEASE_0_5] },
    needs: CONTROL_PLANE,
  },
  {
    name: 'operator',
    summary: 'The operator on a real control plane',
    when: ['operator/', ...KUBERNETES],
    command: ['dist/test/kubernetes/main.js', 'operator'],
    short: { seconds: 400 },
    needs: CONTROL_PLANE,
  },
  {
    name: 'release',
    summary: 'Builds the release, and runs the archive. As root, with umoci and crane, it also runs the images',
    when: ['scripts/release/', 'scripts/bundle.mjs', 'bin/', 'test/release/'],
    command: [SPEC_REPORTER, 'dist/test/release/release.js'],
    short: { seconds: 120 },
    needs: [programs('shasum')],
  },
];

/**
 * The scenario that runs a test file. `npm test` runs the files that have none.
 * @param path of the source file, from the root
 */
export function scenarioOfFile(path: string): FileScenario | undefined {
  return SCENARIOS.filter((scenario) => 'files' in scenario).find(
    ({ files, except = [] }) => hasPrefix(path, files) && !hasPrefix(path, except),
  );
}
