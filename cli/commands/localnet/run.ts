import { setTimeout as sleep } from 'node:timers/promises';
import { readGenesis } from '#config/genesis-file.ts';
import { homeLayout } from '#config/home-layout.ts';
import { Chaos } from '#local-network/chaos/chaos.ts';
import type { ChaosMode } from '#local-network/chaos/plan.ts';
import { type LocalnetLayout, localnetLayout, readLoadSeed } from '#local-network/files.ts';
import { type Goal, goalOf, isEndless, type Limits, untilGoal } from '#local-network/goal.ts';
import { type LoadOutcome, LocalLoad, NO_LOAD } from '#local-network/load.ts';
import type { Localnet } from '#local-network/localnet.ts';
import { withLocalnet } from '#local-network/open.ts';
import { brokenGuarantees, buildReport, type LocalnetReport, type RunResults } from '#local-network/report.ts';
import type { NetworkOptions } from '#local-network/setup/network.ts';
import { formatTopology, withRole } from '#local-network/setup/topology.ts';
import { CodedError } from '#runtime/errors.ts';
import { requireNoGateway } from '../../client/local-target.ts';
import { learnTokenOffline } from '../../client/network/token.ts';
import { type InterruptSignal, watchInterrupt } from '../../process/signals.ts';
import { EXIT_FAILED, EXIT_OK, printJson } from '../../terminal/terminal.ts';
import { Screen } from './display/screen.ts';

export interface ChaosChoice {
  readonly mode: ChaosMode;
  readonly seed: number;
}

export interface LocalnetOptions extends Limits, Omit<NetworkOptions, 'ibc'> {
  readonly directory: string;
  readonly load?: number | 'max';
  /** Kill targets one at a time. The run does not end before the plan's coverage phase is complete. */
  readonly chaos?: ChaosChoice | undefined;
  readonly json: boolean;
  /** The script that runs a node: the CLI itself. */
  readonly script: string;
}

/** With `--json`, the time allowed for the final check after Ctrl-C. A second Ctrl-C exits immediately. */
const HURRIED_CHECK_MS = 30_000;

/** Runs a local network until it is done or interrupted; resolves with the exit code. */
export async function runLocalnet(options: LocalnetOptions): Promise<number> {
  requireNoGateway(options.directory);
  const layout = localnetLayout(options.directory);
  const screen = new Screen(options.json ? process.stderr : process.stdout);
  using interrupt = watchInterrupt();
  const host = { script: options.script, note: (text: string) => screen.print(text) };
  return await withLocalnet(layout, options, host, async (network) => {
    let code = EXIT_FAILED;
    try {
      code = await run(options, layout, network, screen, interrupt);
      return code;
    } finally {
      if (code !== EXIT_OK && options.chaos !== undefined) screen.print(repeatText(options.chaos, network));
    }
  });
}

function repeatText({ mode, seed }: ChaosChoice, network: Localnet): string {
  return `to repeat this chaos run: --chaos ${mode} --seed ${seed} on ${formatTopology(network.status.nodes)}`;
}

async function run(
  options: LocalnetOptions,
  layout: LocalnetLayout,
  network: Localnet,
  screen: Screen,
  interrupt: InterruptSignal,
): Promise<number> {
  screen.print(`potoroo: starting ${formatTopology(network.status.nodes)} in ${layout.directory}`);
  if ((await Promise.race([network.start(), interrupt.interrupted])) === 'interrupted') return EXIT_OK;
  await learnTokenOffline({ home: layout.home(1) });
  screen.introduce(layout, network.status);
  const from = await network.topHeight();
  const load = options.load === undefined ? undefined : startLoad(options, layout, network);
  const stopScreen = screen.follow(network, load);
  if (options.chaos !== undefined) screen.print(`chaos: ${options.chaos.mode}, seed ${options.chaos.seed}`);
  const chaos = options.chaos && new Chaos(network, { ...options.chaos, print: (text) => screen.print(text) });
  const [enough, over] = [new AbortController(), new AbortController()];
  try {
    const work = runUntil(
      network,
      { load, chaos, goal: goalOf(options, from) },
      { enough: enough.signal, over: over.signal },
    );
    const failures = [load, chaos].flatMap((one) => (one ? [failure(one)] : []));
    const isInterrupted = (await Promise.race([work, interrupt.interrupted, ...failures])) === 'interrupted';
    // The last target must recover before the run can check that no transaction was lost.
    if (isInterrupted && chaos !== undefined) {
      screen.print(
        'chaos stopped: waiting for the last recovery, then comparing all nodes (press Ctrl-C again to exit now)',
      );
      enough.abort();
      await Promise.race([work, ...failures]);
    }
    chaos?.abort();
    await stopScreen();
    if (isInterrupted && chaos === undefined && !options.json) return reportInterrupted(options, screen);
    const hurried = isInterrupted && chaos === undefined;
    return await conclude(options, network, { from, load, chaos, isInterrupted, hurried }, screen);
  } finally {
    over.abort();
    chaos?.abort();
    await stopScreen();
    load?.close();
  }
}

function failure({ failed }: LocalLoad | Chaos): Promise<never> {
  return failed.then((error) => Promise.reject(error));
}

/** Reports an interrupted run that is not checked, and returns its exit code. */
export function reportInterrupted(options: Limits, screen: Screen): number {
  if (isEndless(options)) {
    screen.print('stopping the nodes; the network resumes from here on the next start');
    return EXIT_OK;
  }
  screen.print('interrupted before the run was complete: nothing was checked');
  return EXIT_FAILED;
}

function startLoad(options: LocalnetOptions, layout: LocalnetLayout, network: Localnet): LocalLoad {
  const { status } = network;
  const { genesis } = readGenesis(homeLayout(layout.home(1)).genesis);
  const fullNodes = withRole(status.nodes, 'full-node');
  // A hidden validator has no clients.
  const targets = fullNodes.length > 0 ? fullNodes : withRole(status.nodes, 'validator', 'sentry');
  const plan = {
    urls: targets.map((node) => node.rpc_url),
    seed: readLoadSeed(layout),
    networkId: status.network_id,
    txWindowBlocks: genesis.txWindowBlocks,
  };
  return new LocalLoad(plan, options.load!, !isEndless(options) || options.json || options.chaos !== undefined);
}

/** What a run waits for. `enough` ends the wait as if the goal was reached, and `over` aborts all waiting. */
interface Work {
  readonly load: LocalLoad | undefined;
  readonly chaos: Chaos | undefined;
  readonly goal: Goal;
}
interface Ends {
  readonly enough: AbortSignal;
  readonly over: AbortSignal;
}

/** Waits for the goal, then for the last recovery and the accepted transactions. @throws CHAIN_STALLED */
async function runUntil(network: Localnet, { load, chaos, goal }: Work, { enough, over }: Ends): Promise<void> {
  await untilGoal(network, chaos, goal, AbortSignal.any([enough, over]));
  if (!over.aborted) await chaos?.finish();
  if (!over.aborted) await load?.drain();
}

interface Run {
  readonly from: number;
  readonly load?: LocalLoad | undefined;
  readonly chaos?: Chaos | undefined;
  readonly isInterrupted: boolean;
  /** The user is waiting to exit, so slow checks are skipped. */
  readonly hurried: boolean;
}

/** Checks every guarantee on all nodes and reports. */
async function conclude(options: LocalnetOptions, network: Localnet, run: Run, screen: Screen): Promise<number> {
  screen.print('checking blocks, states and transactions on all nodes');
  const { report, broken, shortfall } = await checkRun(options, network, run, screen);
  if (options.json) printJson(report);
  else screen.printReport(report);
  return printVerdict(broken, screen, shortfall);
}

/** The report of a run, and the guarantees that it broke. @throws INTERRUPTED */
export async function checkRun(
  options: Limits,
  network: Localnet,
  run: Run,
  screen: Screen,
): Promise<{ report: LocalnetReport; broken: string[]; shortfall: string | null }> {
  const check = gather(network, run);
  const limit = sleep(HURRIED_CHECK_MS, 'late' as const, { ref: false });
  const results = await (run.hurried ? Promise.race([check, limit]) : check);
  if (results === 'late') {
    throw new CodedError('INTERRUPTED', 'Interrupted: the chain is too long to check in the remaining time.');
  }
  const report = buildReport(results);
  const broken = brokenGuarantees(results);
  if (run.load !== undefined && report.txs_submitted === 0) broken.push('no load transaction was accepted');
  if (run.isInterrupted && !isEndless(options)) broken.push('the run was interrupted before it was complete');
  const refused = Object.entries(results.load.refused).map(([reason, count]) => `${reason} ${count}`);
  if (refused.length > 0) screen.print(`refused transactions: ${refused.join(', ')}`);
  return { report, broken, shortfall: results.load.shortfall };
}

/** Returns the exit code. */
export function printVerdict(broken: readonly string[], screen: Screen, shortfall: string | null = null): number {
  for (const reason of broken) screen.print(`GUARANTEE_BROKEN: ${reason}`);
  if (broken.length === 0) screen.print('all checks passed: equal blocks and states on all nodes, no transaction lost');
  if (shortfall !== null) screen.print(`warning: ${shortfall}`);
  return broken.length === 0 ? EXIT_OK : EXIT_FAILED;
}

async function gather(network: Localnet, { from, load, chaos }: Run): Promise<RunResults & { load: LoadOutcome }> {
  const outcome = (await load?.finish()) ?? NO_LOAD;
  await Promise.all([network.poll(), network.countRestarts()]);
  const verdict = await network.verify(from, outcome.accepted, outcome.committed);
  return {
    validators: network.status.validators,
    sentries: withRole(network.status.nodes, 'sentry').length,
    fullNodes: withRole(network.status.nodes, 'full-node').length,
    verdict,
    load: outcome,
    accepted: outcome.accepted.length,
    actorRestarts: network.actorRestarts,
    nodeRestarts: network.nodeRestarts,
    rss_mb: network.peakRssMb,
    chaos: chaos?.figures,
  };
}
