import { rmSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeStatus } from '#local-network/files.ts';
import { findDataDirectory } from '#runtime/io/postgres/embedded/location.ts';
import { wipeHome } from '#test/support/edit-config.ts';
import type { RunningProcess } from '#test/support/running-command.ts';
import { scrape } from '../support/exposition.ts';
import { diskBytes } from './disk.ts';
import { startTethered } from './process.ts';
import type { TransferEncoder, Workload } from './workload.ts';

/** The machine, or the network namespace, of one validator. */
export interface Host {
  /** The IP address that its peers dial. */
  readonly peerAddress: string;
  /** The IP address that the benchmark calls. */
  readonly apiAddress: string;
  /** The words that run the command after them on this host. */
  readonly enter: readonly string[];
}

/** The files and addresses (`host:port`) of one validator. */
export interface Site extends Pick<NodeStatus, 'number' | 'home' | 'log'>, Pick<Host, 'enter'> {
  readonly p2p: string;
  readonly rpc: string;
  readonly metrics: string;
}

/**
 * Replaces CometBFT's settings for throughput. `hurry` builds a chain quickly, which is measured later. `on-demand` has
 * the lowest latency on a quiet chain. Potoroo keeps its defaults.
 */
export type Tuning = 'hurry' | 'on-demand';

/** A local validator of any system. All accept the requests of Potoroo's load generator at their URL. */
export interface Validator {
  /** Validators with the same name run the same code. */
  readonly name: string;
  readonly url: string;
  /** Starts the process, without waiting for the node. */
  start(tuning?: Tuning): RunningProcess;
  /** Deletes the data of a stopped validator, so that it next starts from genesis. */
  wipe(): void;
  /** The size of its chain data on disk, without the write-ahead log, which does not grow with the chain. */
  diskBytes(): number;
  readIndex(): Promise<IndexState>;
}

export interface IndexState {
  /** The number of committed transfers whose indexing is not finished. */
  readonly unindexed: number;
  /** Falls when a merge ends. Null if the system does not report it. */
  readonly segments: number | null;
}

/** Creates the validator at one site of a network. */
export interface System {
  (site: Site, all: readonly Site[]): Validator;
  /** Of its genesis file. The default is the latest. */
  readonly protocolVersion?: number;
  /** Those that its genesis file turns on. */
  readonly features?: readonly string[];
  /** The workloads of `cluster` in which it takes part. The default is all. */
  readonly workloads?: readonly string[];
  /** Scales the default values of `--pending`, so that a slow system can commit them within a turn. */
  readonly pendingShare?: number;
  /** The default writes Potoroo's transfers. */
  readonly createEncoder?: (workload: Workload) => TransferEncoder;
}

/** A built checkout, and the Node.js binary that runs it. */
export interface Build {
  readonly checkout: string;
  /** The version of Potoroo. */
  readonly release: string;
  readonly node: string;
  /** The version of Node.js. */
  readonly version: string;
}

/** The validators take the builds in turn. They run without `potoroo localnet`, whose polling would add load. */
export function potoroo(builds: readonly Build[]): System {
  return ({ number, home, log, rpc, metrics, enter }) => {
    const { checkout, node, version } = builds[(number - 1) % builds.length]!;
    // The launcher runs as it does from a shell, because it may set up the environment before it starts Node.js.
    const command = [...enter, join(checkout, 'bin', 'potoroo'), 'start', '--home', home];
    return {
      name: `${basename(checkout)} on ${version}`,
      url: `http://${rpc}`,
      start: () => startTethered(command, log, { PATH: `${dirname(node)}${delimiter}${process.env.PATH}` }),
      wipe: () => wipeHome(home),
      diskBytes: () => diskBytes(findDataDirectory(home)!, /^pg_wal$/),
      async readIndex() {
        const names = ['potoroo_persistence_unindexed_transactions', 'potoroo_persistence_index_segments'];
        const samples = await scrape(`http://${metrics}`, ...names);
        const [unindexed = 0, segments = null] = names.map((one) => samples.find(({ name }) => name === one)?.value);
        return { unindexed, segments };
      },
    };
  };
}

/** @param program an application in bench/peers that runs in one process with CometBFT */
export function onCometBft(name: string, program: string): System {
  return ({ number, home, log, rpc, enter }, all) => {
    const own = `${home}-${basename(program)}`;
    const paths = ['-home', own, '-genesis', homeLayout(home).genesis];
    const addresses = ['-p2p', all.map(({ p2p }) => p2p).join(), '-http', rpc];
    const command = [...enter, program, ...paths, '-number', `${number}`, ...addresses];
    return {
      name,
      url: `http://${rpc}`,
      start: (tuning) => startTethered(tuning === undefined ? command : [...command, `-${tuning}`], log),
      wipe: () => rmSync(own, { recursive: true }),
      diskBytes: () => diskBytes(join(own, 'data'), /^cs\.wal$|\.log$/),
      // Its indexer is at most two full blocks behind, because it then blocks the event bus.
      readIndex: async () => ({ unindexed: 0, segments: null }),
    };
  };
}
