import { mkdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { slotStartMs } from '#actors/byron/chain/slots.ts';
import { type InterruptSignal, watchInterrupt } from '#cli/process/signals.ts';
import { displayPath, EXIT_FAILED, EXIT_OK, printJson, programName, shellPath } from '#cli/terminal/terminal.ts';
import { serveControl } from '#local-network/byron/control.ts';
import { ByronLocalnet } from '#local-network/byron/network.ts';
import { type NetworkPlan, prepareNetwork } from '#local-network/byron/prepare.ts';
import { localnetLayout } from '#local-network/files.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { LiveTable } from '../../localnet/display/table.ts';
import { ByronScreen } from './screen.ts';

/** The fraction of a slot after which its block has reached all nodes. */
const POLL_AT = 0.6;
/** Time for the last transfers to be included and for all nodes to reach the same tip. */
const SETTLE_SLOTS = 20n;
/** The amount of each generated transfer. */
const AMOUNT = 1_000_000n;

export interface ByronLocalnetOptions extends NetworkPlan {
  readonly directory: string;
  /** Stop after this many slots and check the result. Undefined runs until interrupted. */
  readonly slots: number | undefined;
  /** Generated transfers per slot. */
  readonly payments: number;
  readonly json: boolean;
  /** The script that runs a node: the CLI itself. */
  readonly script: string;
}

/** Runs a local network of Byron nodes until it is done or interrupted; resolves with the exit code. */
export async function runByronLocalnet(options: ByronLocalnetOptions): Promise<number> {
  const layout = localnetLayout(options.directory);
  mkdirSync(layout.directory, { recursive: true });
  const release = acquireLock(layout.lock, `the local network in ${layout.directory}`);
  try {
    using interrupt = watchInterrupt();
    const table = new LiveTable(options.json ? process.stderr : process.stdout);
    const status = await prepareNetwork(layout, options);
    const network = new ByronLocalnet(layout, status, options.script, (text) => table.print(text));
    // However this process exits, it leaves no node running.
    const lastResort = (): void => network.killNow();
    process.on('exit', lastResort);
    const control = await serveControl(layout, network);
    network.opened(control.path);
    try {
      return await run(options, network, table, interrupt);
    } finally {
      control.close();
      await network.stop();
      process.off('exit', lastResort);
    }
  } finally {
    release();
  }
}

async function run(
  options: ByronLocalnetOptions,
  network: ByronLocalnet,
  table: LiveTable,
  interrupt: InterruptSignal,
): Promise<number> {
  const { directory, slots, payments, json } = options;
  table.print(`potoroo: starting ${network.members.length} nodes in ${directory}`);
  if ((await Promise.race([network.start(), interrupt.interrupted])) === 'interrupted') return EXIT_OK;
  const program = `${programName()} byron localnet`;
  const there = displayPath(directory) === 'byron-localnet' ? '' : ` --dir ${shellPath(directory)}`;
  table.print(
    `The network is running. Press Ctrl-C to stop it. In another terminal, try: ${program} pay 1 2 5000000${there}`,
  );
  const screen = new ByronScreen(table, network);
  const first = network.slot > 0n ? network.slot : 0n;
  const end = slots === undefined ? undefined : first + BigInt(slots);
  // A race with the promise would be retained for each slot.
  const stop = new AbortController();
  void interrupt.interrupted.then(() => stop.abort());
  const { signal } = stop;
  /** Checks once per slot until the stop condition holds. */
  const each = async (isOver: (slot: bigint) => boolean, act: (slot: bigint) => Promise<void>): Promise<void> => {
    while (!signal.aborted && !isOver(network.slot)) {
      const nextMs = slotStartMs(network.genesis, network.slot + 1n) - Date.now();
      const slotMs = Number(network.genesis.parameters.slotDuration);
      await sleep(nextMs + POLL_AT * slotMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted || network.slot < 0n) continue;
      await act(network.slot);
      await screen.show(network.slot);
    }
  };
  try {
    await each(
      (slot) => end !== undefined && slot >= end,
      (slot) => payAround(network, slot, payments, (text) => table.print(text)),
    );
    if (end === undefined) return EXIT_OK;
    const isSettled = (): boolean => network.agrees && network.payments.pending === 0;
    await each(
      (slot) => isSettled() || slot > end + SETTLE_SLOTS,
      () => repeat(network),
    );
    return report(network, { first, isInterrupted: signal.aborted, json, print: (text) => table.print(text) });
  } finally {
    screen.close();
  }
}

/** Each account pays the next one, through the nodes in turn. */
async function payAround(
  network: ByronLocalnet,
  slot: bigint,
  count: number,
  note: (text: string) => void,
): Promise<void> {
  const { payments } = network;
  await repeat(network);
  const { current } = network;
  for (let i = 0; i < count; i++) {
    const turn = Number(slot) * count + i;
    const member = current[turn % current.length];
    if (member === undefined) return;
    const from = (turn % payments.accounts) + 1;
    const transfer = { from, to: (from % payments.accounts) + 1, lovelace: AMOUNT };
    await network.pay(transfer, member).catch((error: unknown) => {
      const { code, message } = toErrorRecord(error);
      note(`transfer through node ${member.node.number} failed: ${code}: ${message}`);
    });
  }
}

async function repeat(network: ByronLocalnet): Promise<void> {
  const [member] = network.current;
  if (member !== undefined) await network.repeat(member);
}

interface End {
  readonly first: bigint;
  readonly isInterrupted: boolean;
  readonly json: boolean;
  readonly print: (text: string) => void;
}

function report(network: ByronLocalnet, { first, isInterrupted, json, print }: End): number {
  const { payments, agrees, members, slot } = network;
  const best = members.map(({ view }) => view.state.tip?.number ?? 0n).reduce((a, b) => (a > b ? a : b));
  const usurped = [...new Set(members.flatMap(({ view }) => view.usurped))];
  const fields = {
    nodes: members.length,
    slots: slot - first,
    blocks: best,
    tips_equal: agrees,
    slots_of_others: usurped,
    payments: payments.confirmed,
    payments_lost: payments.pending,
  };
  const broken = [
    ...(agrees ? [] : ['the nodes have different tips']),
    ...(usurped.length === 0 ? [] : [`blocks not forged by the slot leader: slots ${usurped.join(', ')}`]),
    ...(payments.pending === 0 ? [] : [`${payments.pending} transfers were not included in a block`]),
    ...(isInterrupted ? ['the run was interrupted before it was complete'] : []),
  ];
  for (const reason of broken) print(`GUARANTEE_BROKEN: ${reason}`);
  if (json) printJson(fields);
  else
    print(
      Object.entries(fields)
        .map(([name, value]) => `${name} ${value}`)
        .join('  '),
    );
  return broken.length === 0 ? EXIT_OK : EXIT_FAILED;
}
