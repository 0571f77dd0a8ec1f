/** The directory of `gateway local`. It has the layout of a local network with one node, as that of 1.0.0 had. */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { readLocalServicers, writeLocalServicers } from '#actors/pocket/gateway/io/local-servicers.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { writeConfig } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import type { LocalnetLayout } from '#local-network/files.ts';
import { chooseAdditionalPorts, isFree, reusePort } from '#local-network/ports.ts';
import { type BackendUrls, MAX_BACKENDS } from '#local-network/setup/backend-urls.ts';
import { assignService } from '#local-network/setup/backends.ts';
import { readWrittenConfig } from '#local-network/setup/written-config.ts';
import { CodedError } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { attempt } from '#runtime/util/attempt.ts';

/** Ethereum's ID on Pocket Network. The gateway treats every ID alike, so the URLs may be of any chain. */
export const SERVICE = '0021';
const DEFAULT_PORT = 8_800;

/** Release 0.9.0 has the addresses of its servicers only here. */
const statusSchema = z.object({
  local_gateway: z.literal(true),
  relays: z.object({ servicers: z.array(z.object({ address: z.string() })) }).optional(),
});

export interface DirectoryOptions {
  /** Undefined keeps those of the last start, as does an undefined port. */
  readonly backends: readonly BackendUrls[] | undefined;
  readonly port: number | undefined;
  /** Reports a setting that changes with the URLs. */
  note(text: string): void;
}

export function logFileOf(home: string): string {
  return join(homeLayout(home).logs, 'node.log');
}

/**
 * Creates the directory or opens it, and writes the URLs and ports into its configuration.
 * @throws LOCALNET_MISMATCH, PORT_BUSY, CONFIG_UNREADABLE, CONFIG_INVALID
 */
export async function prepareDirectory(layout: LocalnetLayout, options: DirectoryOptions): Promise<void> {
  const home = homeLayout(layout.home(1));
  const isNew = !existsSync(home.config);
  const servicers = listServicers(layout, isNew);
  const kept: NodeConfigInput = isNew ? { version: 1, log: { level: 'warn' } } : readWrittenConfig(home.home);
  const port = options.port ?? (kept.gateway?.port || DEFAULT_PORT);
  // Clients know this port, so only `--port` or an edit of the configuration changes it.
  if (!(await isFree(port))) {
    const message = `Cannot listen on port ${port}. Stop the program that uses it, or choose another --port.`;
    throw new CodedError('PORT_BUSY', message, { port });
  }
  const metricsPort = kept.telemetry?.port
    ? await reusePort(kept.telemetry.port, [])
    : (await chooseAdditionalPorts([], 1))[0]!;
  for (const directory of [home.logs, home.run]) mkdirSync(directory, { recursive: true });
  writeLocalServicers(home.localServicers, { version: 1, spare: {}, own: { service: SERVICE, servicers } });
  const applications = kept.gateway?.applications ?? [{ address: randomBytes(ADDRESS_BYTES).toString('hex') }];
  writeConfig(home, {
    ...kept,
    telemetry: { ...kept.telemetry, port: metricsPort },
    gateway: { ...kept.gateway, port, applications },
    servicer: { ...kept.servicer, services: { ...kept.servicer?.services } },
  });
  const placement = {
    servicers: servicers.map((address) => ({ node: 1, address })),
    gatewayNode: 1,
    sharesSingleUrl: false,
    home: layout.home,
  };
  assignService(placement, SERVICE, options.backends, { isNew, note: options.note });
}

/** The addresses by which settings and the header `relay-servicer` name the URLs. New ones count from 1. */
function listServicers(layout: LocalnetLayout, isNew: boolean): string[] {
  const status = statusSchema.safeParse(attempt(() => JSON.parse(readFileSync(layout.status, 'utf8')))).data;
  const own = attempt(() => readLocalServicers(homeLayout(layout.home(1)).localServicers).own);
  if (own === undefined && status === undefined && (!isNew || existsSync(layout.status))) {
    const message = `${layout.directory} was not created by \`potoroo gateway local\`. Use another --dir.`;
    throw new CodedError('LOCALNET_MISMATCH', message, { option: '--dir' });
  }
  const stored = own?.servicers ?? status?.relays?.servicers.map(({ address }) => address) ?? [];
  const numbered = (index: number): string => String(index + 1).padStart(2 * ADDRESS_BYTES, '0');
  return Array.from({ length: MAX_BACKENDS }, (_, index) => stored[index] ?? numbered(index));
}

/** Writes localnet.json, in which other programs find the process, its metrics and its log. */
export function writeStatusFile(layout: LocalnetLayout, metricsUrl: string | null, isRunning: boolean): void {
  const [home, pid] = [layout.home(1), isRunning ? process.pid : null];
  const node = { number: 1, home, state: isRunning ? 'running' : 'stopped', pid, metrics_url: metricsUrl };
  const status = { version: 1, local_gateway: true, pid, nodes: [{ ...node, log: logFileOf(home) }] };
  writeFileAtomically(layout.status, `${JSON.stringify(status, null, 2)}\n`);
}
