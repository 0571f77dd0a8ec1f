/** The table of `npm run test:e2e`. See docs/internals/testing.md. */
import { randomInt } from 'node:crypto';
import { PUBLIC_DATA } from '#test/support/public-data.ts';
import { chromium, goFor, linux, mountNamespace, programs, python, valkey } from './requirements.ts';
import { preparation, type Release, type Scenario } from './scenario.ts';

/** The last release whose local network has relays and protocol version 1. */
const RELEASE_0_1: Release = { commit: '836d28e9', ignoresReservedPorts: true };
const RELEASE_0_5: Release = { commit: 'f55cd62b', ignoresReservedPorts: true };
const RELEASE_0_6: Release = { commit: '10af3116', ignoresReservedPorts: true };
const RELEASE_0_7: Release = { commit: '5cf04651' };
/** The last release that lacks the latest protocol version, and so must stop at the switch to it. */
const PREVIOUS_VERSION_RELEASE: Release = { commit: '847d6c34' };
const RELEASE_0_9: Release = { commit: '2ed9500c' };
/** The last release whose `gateway local` ran a private chain. */
const RELEASE_1_0: Release = { commit: '1d845781' };
/** Its programs must keep working, and benchmarks compare with it. */
export const LATEST_RELEASE: Release = { commit: '057235f0a' };
const RECENT_PROGRAMS = ['--previous', PREVIOUS_VERSION_RELEASE, '--latest', LATEST_RELEASE];

const INTEGRATION_FILES = ['scripts/test.mjs', '--integration'];
/** Short sizes inject the same faults in every run, so that no commit fails by bad luck. Full sizes draw a seed. */
const FIXED_SEED = ['--seed', '1'];

/** A range of a simulator's seeds that differs in every run. A failure prints its seed. */
function newSeeds(count: number): string[] {
  const first = randomInt(1, 1_000_000);
  return ['--seeds', `${first}..${first + count - 1}`];
}

const ETHEREUM_CLIENTS = preparation(
  'ethereum-clients',
  'test/scenarios/relays/clients.ts',
  'installJavaScriptClients',
);
const ibcGo = (program: string) =>
  preparation(program, 'test/scenarios/ibc/cosmos/programs.ts', 'buildProgram', program);
const byronPeer = (name: string, build: string) => preparation(name, 'test/scenarios/byron-peers/programs.ts', build);

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'modules',
    summary: 'The integration files of single modules',
    command: INTEGRATION_FILES,
    cpuSeconds: 680,
    isAlone: true,
  },
  {
    name: 'node',
    summary: 'One or two real nodes: actor crashes, bad input, failover, a remote signer',
    command: [...INTEGRATION_FILES, 'test/scenarios/node/'],
    cpuSeconds: 230,
  },
  {
    name: 'cluster',
    summary: 'Real networks: staking, actor restarts, sync, backups, two nodes with one key',
    command: [...INTEGRATION_FILES, 'test/scenarios/cluster/'],
    cpuSeconds: 110,
  },
  {
    name: 'manual',
    summary: 'The commands of the README and the manual, on the built product with its defaults',
    command: ['test/scenarios/manual/main.ts'],
    cpuSeconds: 115,
  },
  {
    name: 'bench',
    summary: 'The guide of `potoroo bench`, with frozen nodes, shards and a killed run, against SQL',
    command: ['test/scenarios/bench/main.ts'],
    cpuSeconds: 170,
    needs: [chromium],
    isFullOnly: true,
  },
  {
    name: 'standby',
    summary: 'The guide to upgrades without downtime, and failures of the active node, under load',
    command: ['test/scenarios/standby/main.ts'],
    cpuSeconds: 70,
    short: ['--size', 'short'],
    full: ['--size', 'full'],
    isFullOnly: true,
  },
  {
    name: 'generations',
    summary: 'A network with sentries, full nodes and delay, in which every node is replaced',
    command: ['test/scenarios/node-turnover/main.ts'],
    cpuSeconds: 55,
    short: ['--size', 'short'],
    full: ['--size', 'full', '--released', LATEST_RELEASE],
  },
  {
    name: 'page',
    summary: 'Every view of the web page in Chromium: themes, sizes, accessibility, restarts, proofs',
    command: ['--test-reporter=spec', 'test/scenarios/page/main.ts'],
    cpuSeconds: 150,
    short: ['--short'],
    full: [],
    needs: [chromium],
  },
  {
    name: 'wallet',
    summary: "A holder pays, delegates, votes and leaves in Chromium, with MetaMask's signer and a renamed token",
    command: ['--test-reporter=spec', 'test/scenarios/wallet/main.ts'],
    cpuSeconds: 60,
    needs: [chromium],
    prepare: [preparation('metamask', 'test/scenarios/wallet/snap.ts', 'installMetaMask')],
  },
  {
    name: 'payments',
    summary: 'A program that is killed pays exactly once, through a balancer whose nodes lag, restart and prune',
    command: ['test/crashes/payments/main.ts'],
    cpuSeconds: 27,
    short: ['--payments', '120', ...FIXED_SEED],
    full: ['--payments', '600'],
  },

  {
    name: 'model',
    summary: 'Spin searches every state of the voting rules, and finds a fork when a rule is broken',
    command: ['--test-reporter=spec', 'test/simulators/voting-model/main.ts'],
    cpuSeconds: 18,
    needs: [programs('spin', 'gcc')],
  },
  {
    name: 'simulator-tests',
    summary: 'The integration files of the three simulators: fixed cases, strategies, and rules broken on purpose',
    command: [
      ...INTEGRATION_FILES,
      'test/simulators/consensus/',
      'test/simulators/ledger/',
      'test/simulators/gateway/',
    ],
    cpuSeconds: 130,
    isBackground: true,
  },
  {
    name: 'simulation',
    summary: 'The consensus core with 4 to 10 validators, under simulated faults',
    command: ['test/simulators/consensus/run.ts', '--nodes', '4..10'],
    cpuSeconds: 18,
    short: ['--seeds', '1..100'],
    full: newSeeds(10_000),
    isBackground: true,
  },
  {
    name: 'topologies',
    summary: 'Up to 100 simulated validators with sentries and full nodes, within bounds on recovery and traffic',
    command: ['test/simulators/consensus/run.ts', '--topology'],
    cpuSeconds: 12,
    short: ['--seeds', '1..30'],
    full: newSeeds(1_000),
    isBackground: true,
  },
  {
    name: 'ledger-simulation',
    summary: 'The ledger and the leader schedule, against a holder of a third of the stake',
    command: ['test/simulators/ledger/run.ts'],
    cpuSeconds: 25,
    short: ['--seeds', '1..91', '--jobs', '1'],
    full: newSeeds(1_000),
    isBackground: true,
  },
  {
    name: 'gateway-simulation',
    summary: 'Gateways keep their guarantees in front of simulated backends that lag, reorganize and fail',
    command: ['test/simulators/gateway/run.ts'],
    cpuSeconds: 14,
    short: ['--seeds', '1..200', '--strict', '--jobs', '1'],
    full: ['--seeds', '1..2000', '--strict'],
    isBackground: true,
  },
  {
    name: 'raintree',
    summary: 'Broadcasts among real hosts, floods, and in the full size up to 10,000 simulated nodes',
    command: ['--expose-gc', 'test/simulators/raintree/main.ts'],
    cpuSeconds: 12,
    short: ['sockets', 'floods'],
    full: ['targets', 'sockets', 'floods'],
    isFullOnly: true,
  },

  {
    name: 'storm',
    summary: 'Nodes and databases are killed, rolled back and pruned under load, on embedded and external servers',
    command: ['test/crashes/random-kills/main.ts'],
    cpuSeconds: 50,
    full: ['--blows', '200'],
  },
  {
    name: 'sweep',
    summary: 'A validator is killed at each step of signing, and never double-signs',
    command: ['test/crashes/kill-sweep/main.ts'],
    cpuSeconds: 31,
    short: ['--short'],
    full: [],
  },
  {
    name: 'sweep-version-5',
    summary: 'The same sweep with three phases in round 0, as on a network that has not moved to version 6',
    command: ['test/crashes/kill-sweep/main.ts', '--protocol-version', '5', '--points', '40'],
    cpuSeconds: 140,
    isFullOnly: true,
  },
  {
    name: 'sweep-storage',
    summary: 'A node is killed at each step of storing, and loses no acknowledged transaction',
    command: ['test/crashes/kill-sweep/main.ts', '--storage'],
    cpuSeconds: 29,
    short: ['--short'],
    full: ['--points', '30'],
  },
  {
    name: 'sweep-joins',
    summary: 'New nodes are killed as they import genesis or join from a snapshot, and recover',
    command: ['test/crashes/kill-sweep/main.ts', '--joins', '--short'],
    cpuSeconds: 45,
  },
  {
    name: 'sweep-broken',
    summary: 'The sweep catches a validator whose disk ignores fsync',
    command: ['test/crashes/kill-sweep/main.ts', '--broken'],
    cpuSeconds: 10,
  },
  {
    name: 'full-disk',
    summary: 'A node stops before its disk is full, is pruned on a full one, and resumes',
    command: ['test/crashes/full-disk/main.ts'],
    cpuSeconds: 23,
    needs: [mountNamespace],
  },

  {
    name: 'relays',
    summary: 'Real clients use a gateway, and servicers are paid: crashes, cheats, mining, a fisherman, Valkey',
    command: ['test/scenarios/relays/main.ts'],
    cpuSeconds: 165,
    short: [
      '--sessions',
      '2',
      '--cheat-sessions',
      '3',
      '--mined-sessions',
      '1',
      '--blows',
      '5',
      '--check-ms',
      '200',
      '--release',
      RELEASE_1_0,
      ...FIXED_SEED,
    ],
    full: ['--cluster', '--release', RELEASE_1_0],
    needs: [python, valkey],
    prepare: [ETHEREUM_CLIENTS, preparation('web3-py', 'test/scenarios/relays/clients.ts', 'installPythonClient')],
  },
  {
    name: 'reorganizations',
    summary: 'viem and ethers get exactly the canonical logs from Ethereum nodes that lag, reorganize and fail',
    command: ['test/scenarios/relays/reorganizations.ts'],
    cpuSeconds: 13,
    full: ['--steps', '300'],
    prepare: [ETHEREUM_CLIENTS],
  },
  {
    name: 'ibc-transfers',
    summary: 'Checkpoints and transfers between two networks through crashes, and the restart of one from its state',
    command: ['test/scenarios/ibc/transfers/main.ts'],
    cpuSeconds: 150,
    short: ['--transfers', '50', ...FIXED_SEED],
    full: ['--split'],
  },
  {
    name: 'ibc',
    summary: 'A renamed token travels to and from ibc-go through faulty endpoints, and an expired client is recovered',
    command: ['test/scenarios/ibc/cosmos/main.ts'],
    cpuSeconds: 94,
    short: [
      'proofs',
      'transfers',
      'states',
      'page',
      'checks',
      'recovery-manual',
      'faults',
      'backlog',
      '--packets',
      '120',
      ...FIXED_SEED,
    ],
    full: [],
    needs: [programs('go')],
    prepare: [ibcGo('ics23check'), ibcGo('chain11')],
  },
  {
    name: 'ibc-upgrade',
    summary: 'Channels to ibc-go that an earlier release has opened survive the next protocol version',
    command: ['test/scenarios/ibc/cosmos/main.ts'],
    cpuSeconds: 29,
    short: ['transfers', '--released', PREVIOUS_VERSION_RELEASE],
    needs: [programs('go')],
    prepare: [ibcGo('ics23check'), ibcGo('chain11')],
  },

  {
    name: 'byron-crashes',
    summary: 'Byron leaders are killed while they make blocks, and take their turns again',
    command: ['test/crashes/random-kills/byron/main.ts', 'blows'],
    cpuSeconds: 14,
    short: ['--blows', '5', ...FIXED_SEED],
    full: [],
  },
  {
    name: 'byron-sync',
    summary: 'A Byron node is killed while it syncs',
    command: ['test/crashes/random-kills/byron/main.ts', 'sync'],
    cpuSeconds: 22,
    short: ['--blows', '5', ...FIXED_SEED],
    full: [],
    isFullOnly: true,
  },
  {
    name: 'byron-schedule',
    summary: 'Byron leaders miss almost none of their slots, while one is down for an epoch',
    command: ['test/crashes/random-kills/byron/main.ts', 'turns'],
    cpuSeconds: 23,
    short: ['--slots', '300'],
    full: ['--nodes', '7'],
    isFullOnly: true,
    isAlone: true,
  },
  {
    name: 'peers',
    summary: 'A Byron node with programs built on gouroboros and pallas',
    command: ['test/scenarios/byron-peers/run.ts'],
    cpuSeconds: 2,
    needs: [goFor('test/scenarios/byron-peers/gouroboros'), programs('cargo')],
    prepare: [byronPeer('gouroboros', 'buildGouroboros'), byronPeer('pallas', 'buildPallas')],
    isFullOnly: true,
  },
  {
    name: 'peers-legacy',
    summary: 'The Byron proxy with the legacy transport of python-cardano',
    command: ['test/scenarios/byron-peers/legacy.ts'],
    cpuSeconds: 16,
    needs: [python, programs('cc')],
    data: PUBLIC_DATA.byron,
    prepare: [byronPeer('python-cardano', 'installPythonCardano')],
    isFullOnly: true,
  },

  {
    name: 'kubernetes',
    summary: 'The Helm chart and the operator on a real control plane',
    command: ['test/scenarios/kubernetes/main.ts'],
    cpuSeconds: 142,
    full: ['--long', '--released', RELEASE_0_5],
    needs: [linux, programs('etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm')],
  },
  {
    name: 'release',
    summary: 'The archive and both packages rehearse, launch and use a network. The full size adds images and Git URLs',
    command: ['test/scenarios/release/main.ts'],
    cpuSeconds: 175,
    full: ['--images', '--git'],
    needs: [chromium, programs('shasum')],
  },
  {
    name: 'upgrade',
    summary: 'A network of an earlier release crosses every later protocol version beside released peers',
    command: ['test/compatibility/upgrade/main.ts'],
    cpuSeconds: 114,
    short: [PREVIOUS_VERSION_RELEASE, ...RECENT_PROGRAMS],
    full: [RELEASE_0_1, ...RECENT_PROGRAMS],
  },
  {
    name: 'upgrade-homes',
    summary: 'The homes of the releases that no other scenario upgrades open, and their chains go on',
    command: ['test/compatibility/upgrade/stored-homes.ts'],
    cpuSeconds: 150,
    short: [RELEASE_0_5, RELEASE_0_6, RELEASE_0_7, RELEASE_0_9, RELEASE_1_0],
    isFullOnly: true,
  },
  {
    name: 'upgrade-latest',
    summary: 'A network of the last release gets this build node by node, and keeps its signer, extension and relays',
    command: ['test/compatibility/upgrade/latest-network.ts'],
    cpuSeconds: 76,
    short: [LATEST_RELEASE],
    isFullOnly: true,
  },
  {
    name: 'compatibility',
    summary:
      "The last release's tests, examples, recipes, defaults and bursts hold, but for the steps of the changelog",
    command: ['test/compatibility/programs/main.ts'],
    cpuSeconds: 147,
    short: [LATEST_RELEASE],
    full: [LATEST_RELEASE, '--full'],
    needs: [python],
  },
  {
    name: 'go-client',
    summary: 'A generated Go client compiles, and decodes the responses of this and a later release',
    command: ['test/contracts/api/go-client/main.ts'],
    cpuSeconds: 21,
    isFullOnly: true,
    needs: [python, programs('java', 'go')],
  },
];
