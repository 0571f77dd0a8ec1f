import { readFileSync, rmSync } from 'node:fs';
import { writeFileAtomically } from '../../runtime/files/atomic-write.ts';
import type { HomeLayout } from '../../runtime/files/home-layout.ts';

/** Where a running node can be reached. */
export interface Endpoints {
  /** For programs, in run/node.json. */
  readonly file: Readonly<Record<string, string | null>>;
  /** For a log. */
  readonly line: string;
  /** For people at a terminal. */
  readonly text: readonly string[];
}

/** Writes run/node.json, from which other commands learn how to reach the node. */
export function writeNodeFile(layout: HomeLayout, { file }: Endpoints, adminSocket: string | null): void {
  const node = { pid: process.pid, started: new Date().toISOString(), ...file, admin_socket: adminSocket };
  writeFileAtomically(layout.nodeFile, `${JSON.stringify(node, null, 2)}\n`);
}

/** Files that are true only while a node runs. */
export function removeRunFiles({ nodeFile, rpcAddress, metricsAddress, adminSocket }: HomeLayout): void {
  for (const file of [nodeFile, rpcAddress, metricsAddress, adminSocket]) rmSync(file, { force: true });
}

/** What an actor has written down of where it listens; null where it does not. */
export function readPublishedUrl(file: string): string | null {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return null;
  }
}
