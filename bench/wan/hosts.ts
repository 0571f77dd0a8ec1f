import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import type { RunningProcess } from '#test/support/running-command.ts';
import { VALIDATORS } from '../cluster/network.ts';
import { startTethered, stopTethered } from '../cluster/process.ts';
import type { Host } from '../cluster/validator.ts';

/** A full link queues packets for this long, and drops further ones. */
const QUEUE_MS = 100;
const START_MS = 10_000;
const DEVICE = 'wan0';

export interface Links {
  /** The round trip between any two hosts. */
  readonly rttMs: number;
  /** The limit of each host's link in each direction, if any. */
  readonly megabits?: number;
}

export interface Hosts {
  readonly hosts: readonly Host[];
  /** The bytes of the Ethernet frames that all hosts have sent to each other. */
  sentBytes(): number;
}

/**
 * Creates one host for each validator, and removes them afterwards. A host is the network namespace of a `wirefilter`,
 * which connects the host's TAP device to a common switch. The namespaces have no names, so the kernel removes them
 * with their processes. The benchmark reaches each host over a second link, without delay.
 */
export async function withHosts<T>(links: Links, use: (hosts: Hosts) => Promise<T>): Promise<T> {
  const directory = temporaryDirectory();
  const sockets = join(directory, 'switch');
  const hub = startTethered(['vde_switch', '--sock', sockets], join(directory, 'switch.log'));
  const filters: RunningProcess[] = [];
  try {
    await whileRunning(hub, 'the switch', () => existsSync(join(sockets, 'ctl')));
    const command = ['unshare', '--net', 'wirefilter', '-v', `${sockets}:tap://${DEVICE}`, ...filterOptions(links)];
    const hosts: Host[] = [];
    for (let number = 1; number <= VALIDATORS; number++) {
      const filter = startTethered(command, join(directory, `link-${number}.log`));
      filters.push(filter);
      await whileRunning(filter, `the link of host ${number}`, () => sentBy(filter) >= 0);
      hosts.push(configure(number, filter.pid));
    }
    return await use({ hosts, sentBytes: () => filters.reduce((sum, filter) => sum + sentBy(filter), 0) });
  } finally {
    await Promise.all([hub, ...filters].map(stopTethered));
  }
}

/** A round trip crosses four links, so each adds a quarter. The buffer also holds the delayed packets. */
function filterOptions({ rttMs, megabits }: Links): string[] {
  const delay = ['-d', `${rttMs / 4}`];
  if (megabits === undefined) return delay;
  const bytesPerMs = megabits * 125;
  return [...delay, '-b', `${1_000 * bytesPerMs}`, '-c', `${Math.round(bytesPerMs * (rttMs / 4 + QUEUE_MS))}`];
}

function configure(number: number, pid: number): Host {
  const enter = ['nsenter', `--net=/proc/${pid}/ns/net`];
  const [peerAddress, apiAddress] = [`10.77.0.${number}`, `10.77.${number}.2`];
  const ip = (prefix: readonly string[], lines: readonly string[]): void => {
    const [program, ...words] = [...prefix, 'ip', '-batch', '-'];
    execFileSync(program!, words, { input: `${lines.join('\n')}\n` });
  };
  // The link of an earlier host can outlive it for a moment, so the name is new and the route replaces the old one.
  ip(
    [],
    [
      `link add api${pid} up type veth peer name api0 netns ${pid}`,
      `address add 10.77.${number}.1/32 dev api${pid}`,
      `route replace ${apiAddress}/32 dev api${pid}`,
    ],
  );
  ip(enter, [
    ...['lo', 'api0', DEVICE].map((device) => `link set ${device} txqueuelen 10000 up`),
    `address add ${apiAddress}/24 dev api0`,
    `address add ${peerAddress}/32 dev ${DEVICE}`,
    // CUBIC is the default of most Linux hosts, but not of all.
    `route add 10.77.0.0/24 dev ${DEVICE} congctl cubic`,
  ]);
  return { peerAddress, apiAddress, enter };
}

/** NaN if the host has no such device yet. The ninth counter is the bytes sent. */
function sentBy({ pid }: RunningProcess): number {
  const [, counters = ''] = readFileSync(`/proc/${pid}/net/dev`, 'utf8').split(` ${DEVICE}:`);
  return Number(counters.trim().split(/\s+/)[8]);
}

function whileRunning(program: RunningProcess, what: string, isReady: () => boolean): Promise<true> {
  const poll = (): boolean => {
    program.assertRunning();
    return isReady();
  };
  return until<true>(what, poll, START_MS);
}
