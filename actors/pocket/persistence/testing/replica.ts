import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { findDataDirectory } from '#runtime/io/postgres/embedded/location.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { connect, silent, testServer } from './harness.ts';

/** A primary and a streaming standby on 127.0.0.1. */
export interface ReplicaPair {
  /** Lists the standby first. */
  readonly url: string;
  readonly primaryUrl: string;
  readonly standbyUrl: string;
  /** Waits until the standby has everything. */
  awaitReplay(): Promise<void>;
  /** Waits until the standby has everything, then stops its replication. */
  detachStandby(): Promise<void>;
  /** Stops the primary and promotes the standby. */
  failOver(): Promise<void>;
  stopStandby(): Promise<void>;
  startStandby(): Promise<void>;
  stop(): Promise<void>;
}

export async function startReplicaPair(more: Readonly<Record<string, string>> = {}): Promise<ReplicaPair> {
  const [primaryPort, standbyPort] = [await findFreePort(), await findFreePort()];
  const settings = (port: number): Record<string, string> => {
    return { listen_addresses: '127.0.0.1', port: String(port), wal_level: 'replica', max_wal_senders: '2', ...more };
  };
  const [first, second] = [await testServer(settings(primaryPort)), await testServer()];
  await Promise.all([first.embedded.stop(), second.embedded.stop()]);
  // The package has no pg_basebackup. A copy of a stopped server is a base backup too.
  const data = findDataDirectory(second.home)!;
  execFileSync('rm', ['-r', data]);
  execFileSync('cp', ['-a', findDataDirectory(first.home)!, data]);
  writeFileSync(join(data, 'standby.signal'), '');
  writeFileSync(
    join(data, 'postgresql.auto.conf'),
    `primary_conninfo = 'host=127.0.0.1 port=${primaryPort} user=potoroo'`,
  );
  const primary = await startEmbedded({ home: first.home, log: silent, settings: settings(primaryPort) });
  const startStandby = () => startEmbedded({ home: second.home, log: silent, settings: settings(standbyPort) });
  let standby = await startStandby();
  const urlOf = (...ports: number[]): string =>
    `postgresql://potoroo@${ports.map((port) => `127.0.0.1:${port}`).join()}/potoroo`;
  const onStandby = (statement: string): Promise<unknown> => queryValue(urlOf(standbyPort), statement);
  const awaitReplay = async (): Promise<void> => {
    const position = await queryValue(urlOf(primaryPort), 'select pg_current_wal_flush_lsn()');
    while (!(await onStandby(`select pg_last_wal_replay_lsn() >= '${position}'`))) await sleep(20);
  };
  return {
    awaitReplay,
    url: urlOf(standbyPort, primaryPort),
    primaryUrl: urlOf(primaryPort),
    standbyUrl: urlOf(standbyPort),
    stopStandby: () => standby.stop(),
    async startStandby() {
      standby = await startStandby();
    },
    async detachStandby() {
      await awaitReplay();
      await onStandby("alter system set primary_conninfo = ''");
      await onStandby('select pg_reload_conf()');
      while (await onStandby('select exists (select from pg_stat_wal_receiver)')) await sleep(20);
    },
    async failOver() {
      await primary.stop();
      await onStandby('select pg_promote()');
    },
    async stop() {
      await Promise.all([standby.stop(), primary.stop()]);
      await Promise.all([first.stop(), second.stop()]);
    },
  };
}

/** Runs statements on a connection of their own, and returns the first value of the result. */
export async function queryValue(url: string, statement: string): Promise<unknown> {
  const sql = connect(url);
  try {
    return (await sql.unsafe(statement).values())[0]?.[0];
  } finally {
    await sql.end();
  }
}
