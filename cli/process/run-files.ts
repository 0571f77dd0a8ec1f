import { readFileSync, rmSync } from 'node:fs';
import type { HomeLayout } from '#config/home-layout.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { attempt } from '#runtime/util/attempt.ts';

/** The addresses of a running node. */
export interface Endpoints {
  /** For programs, in run/node.json. */
  readonly file: Readonly<Record<string, string | null>>;
  /** For the log. */
  readonly line: string;
  /** For display in a terminal. */
  readonly text: readonly string[];
}

/** Writes run/node.json, from which other commands learn how to reach the node. */
export function writeNodeFile(layout: HomeLayout, { file }: Endpoints, adminSocket: string | null): void {
  const node = { pid: process.pid, started: new Date().toISOString(), ...file, admin_socket: adminSocket };
  writeFileAtomically(layout.nodeFile, `${JSON.stringify(node, null, 2)}\n`);
}

/** Removes the files that are valid only while the node runs. */
export function removeRunFiles({ nodeFile, rpcAddress, metricsAddress, adminSocket }: HomeLayout): void {
  for (const file of [nodeFile, rpcAddress, metricsAddress, adminSocket]) rmSync(file, { force: true });
}

/** Reads the URL that an actor has published. Returns null if the actor is not listening. */
export function readPublishedUrl(file: string): string | null {
  return attempt(() => readFileSync(file, 'utf8').trim()) ?? null;
}
