/** The columns of the table: what an actor holds while it fails. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import postgres from 'postgres';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { loop } from './failures.ts';

export interface Surroundings {
  readonly databaseUrl: string;
  readonly certFile: string;
  readonly keyFile: string;
}

export interface Held {
  /** That of a server, which gets traffic. */
  readonly port?: number;
}

let isServerBroken = false;

export function breakServer(): void {
  isServerBroken = true;
}

const answer: RequestListener = (_, response) => (isServerBroken ? loop() : response.end());

async function listen(server: Server): Promise<Held> {
  return { port: await listenOnFreePort(server) };
}

export const connectTo = (url: string) => postgres(url, { max: 1 });

/** It ends with its standard input, which closes with the actor's thread. */
export const spawnChild = () => spawn('cat', { stdio: ['pipe', 'ignore', 'ignore'] });

/** By the manual's words. */
export const HOLDINGS = {
  nothing: () => ({}),
  'a timer': () => setInterval(() => undefined, 100) && {},
  'an HTTP server with traffic': () => listen(createServer(answer)),
  'an HTTPS server with traffic': ({ certFile, keyFile }) =>
    listen(createSecureServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, answer)),
  'a database connection': ({ databaseUrl }) => connectTo(databaseUrl)`select 1`.then(() => ({})),
  'a child process': () => once(spawnChild(), 'spawn').then(() => ({})),
} satisfies Record<string, (surroundings: Surroundings) => Held | Promise<Held>>;

export type Holding = keyof typeof HOLDINGS;
