import { setTimeout as sleep } from 'node:timers/promises';
import type { CompleteLink } from '#actors/pocket/ibc-relayer/config.ts';
import { type InterruptSignal, watchInterrupt } from '#cli/process/signals.ts';
import { printJson, usageError } from '#cli/terminal/terminal.ts';
import { type IbcLocalnetLayout, ibcLocalnetLayout, SIDES } from '#local-network/files.ts';
import { goalOf, untilGoal } from '#local-network/goal.ts';
import { type NetworkPair, withNetworkPair } from '#local-network/ibc/pair.ts';
import { relayerProcess, writeRelayerConfig } from '#local-network/ibc/relayer.ts';
import type { LocalNode } from '#local-network/local-node.ts';
import { Screen } from '../display/screen.ts';
import { checkRun, type LocalnetOptions, printVerdict, reportInterrupted } from '../run.ts';
import { linkNetworks } from './link.ts';
import { followPair, formatIntroduction } from './screen.ts';

/** After Ctrl-C, the time for a handshake step to be committed and saved. Otherwise the next start repeats it. */
const LAST_STEP_MS = 3_000;

interface Session {
  readonly options: LocalnetOptions;
  readonly layout: IbcLocalnetLayout;
  readonly networks: NetworkPair;
  readonly relayer: LocalNode;
  readonly screen: Screen;
  readonly interrupt: InterruptSignal;
}

/** Runs two linked networks and a relayer until they are done or interrupted; resolves with the exit code. */
export async function runIbcLocalnet(options: LocalnetOptions): Promise<number> {
  requireSupportedOptions(options);
  const layout = ibcLocalnetLayout(options.directory);
  const screen = new Screen(options.json ? process.stderr : process.stdout);
  const host = { script: options.script, note: (text: string) => screen.print(text) };
  const relayer = relayerProcess(layout, host);
  using interrupt = watchInterrupt();
  return await withNetworkPair(layout, options, host, async (networks) => {
    try {
      return await run({ options, layout, networks, relayer, screen, interrupt });
    } finally {
      await relayer.stop();
    }
  });
}

/** @throws USAGE */
function requireSupportedOptions(options: LocalnetOptions): void {
  const given = {
    '--full-nodes': options.fullNodes || undefined,
    '--sentries': options.sentries,
    '--load': options.load,
    '--chaos': options.chaos,
    '--service': Object.keys(options.services ?? {})[0],
    '--sample': options.sampled,
    '--rehearse': options.rehearsal,
  };
  for (const [option, value] of Object.entries(given)) {
    if (value !== undefined) throw usageError(`${option} needs a single network, and cannot be used with --ibc`);
  }
  if (options.protocolVersion === 1) throw usageError('--ibc needs --protocol-version 2 or later');
}

async function run(session: Session): Promise<number> {
  const { options, layout, networks, relayer, screen, interrupt } = session;
  const link = await start(session);
  if (link === 'interrupted') return reportInterrupted(options, screen);
  for (const line of await formatIntroduction(layout, networks, link)) screen.print(line);

  const from = { a: await networks.a.topHeight(), b: await networks.b.topHeight() };
  const stopScreen = followPair(screen, networks, link, relayer);
  const over = new AbortController();
  const goals = SIDES.map((side) => untilGoal(networks[side], undefined, goalOf(options, from[side]), over.signal));
  let isInterrupted: boolean;
  try {
    isInterrupted = (await Promise.race([Promise.all(goals), interrupt.interrupted])) === 'interrupted';
  } finally {
    over.abort();
    await stopScreen();
  }
  if (isInterrupted && !options.json) return reportInterrupted(options, screen);

  screen.print('checking blocks and states on all nodes');
  const check = (side: keyof NetworkPair) =>
    checkRun(options, networks[side], { from: from[side], isInterrupted, hurried: isInterrupted }, screen);
  const [a, b] = await Promise.all([check('a'), check('b')]);
  const checks = { a, b };
  if (options.json) printJson({ a: a.report, b: b.report, link, relayer_restarts: relayer.restarts });
  for (const side of options.json ? [] : SIDES) {
    screen.print(`network ${side}`);
    screen.printReport(checks[side].report);
  }
  const broken = SIDES.flatMap((side) => checks[side].broken.map((reason) => `network ${side}: ${reason}`));
  return printVerdict(broken, screen);
}

/** Starts the nodes, links the networks if necessary, and starts the relayer. */
async function start({ layout, networks, relayer, screen, interrupt }: Session): Promise<CompleteLink | 'interrupted'> {
  writeRelayerConfig(layout, networks);
  const { validators } = networks.a.status;
  const size = validators === 1 ? 'one validator' : `${validators} validators`;
  screen.print(`potoroo: starting two networks of ${size} in ${layout.directory}`);
  const starting = Promise.all(SIDES.map((side) => networks[side].start()));
  if ((await Promise.race([starting, interrupt.interrupted])) === 'interrupted') return 'interrupted';

  const abort = new AbortController();
  const linking = linkNetworks(layout, (progress) => {
    abort.signal.throwIfAborted();
    screen.print(`linking: ${progress}`);
  });
  const link = await Promise.race([linking, interrupt.interrupted]);
  if (link === 'interrupted') {
    abort.abort();
    await Promise.race([linking.catch(() => undefined), sleep(LAST_STEP_MS, undefined, { ref: false })]);
    return link;
  }
  return Promise.race([relayer.start().then(() => link), interrupt.interrupted]);
}
