import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { RelayStatus, Role } from '#api/routes/relays/relay-status.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { systemClock } from '#runtime/clock.ts';
import { lockHolder } from '#runtime/io/files/file-lock.ts';
import { buildFishermanStatus, buildGatewayStatus, buildServicerStatus, type RoleProbe } from './core/report.ts';

/** The roles answer from memory, except that a gateway may have to ask its node for a session. */
const TIMEOUT_MS = 4_000;

/** The node of a home, with the names of its actors. Null if the home has no node. */
type HomeNode = { readonly actors: readonly string[] } | null;

/** Makes `gateway local` check its URLs now, so that a report does not show one that has just failed as healthy. */
export async function refreshUrlChecks(layout: HomeLayout): Promise<void> {
  if (!existsSync(layout.localServicers)) return;
  await fetchText(layout.gatewayAddress, '/v1/ready?check');
  // The report reads the result from the metrics, which a scraper may have cached before the check.
  await fetchText(layout.metricsAddress, '/metrics?fresh');
}

/** Reports the relay roles of a home, whether they run inside its node or as separate processes. Never rejects. */
export async function probeRelayRoles(layout: HomeLayout, node: HomeNode): Promise<RelayStatus> {
  const [servicer, gateway, fisherman] = await Promise.all([
    probeRole('servicer', layout.relaysAddress, layout, node),
    probeRole('gateway', layout.gatewayAddress, layout, node),
    probeRole('fisherman', null, layout, node),
  ]);
  const earnings = servicer && (await readText(join(layout.relays, 'earnings.json')));
  return {
    servicer: servicer && buildServicerStatus(servicer, earnings, systemClock.now()),
    gateway: gateway && buildGatewayStatus(gateway),
    fisherman: fisherman && buildFishermanStatus(fisherman),
  };
}

/**
 * Returns null if the home does not have this role.
 * @param addressFile where the role publishes its URL; null if it serves only metrics
 */
async function probeRole(
  role: Role,
  addressFile: string | null,
  layout: HomeLayout,
  node: HomeNode,
): Promise<RoleProbe | null> {
  const pid = lockHolder(layout.partLock(role));
  const ownMetricsFile = layout.partMetricsAddress(role);
  if (pid === null && !node?.actors.includes(role)) {
    // A node's home may hold keys that are not in use, so there the role must have run as a process before.
    const isExpected = existsSync(join(layout.keys, role)) && (node === null || existsSync(ownMetricsFile));
    return isExpected ? { process: 'stopped', pid, readiness: null, metrics: null } : null;
  }
  // A role inside a node that cannot start backs off for ever, so only a process counts as starting.
  const isStarting = pid !== null && !existsSync(addressFile ?? ownMetricsFile);
  if (isStarting) return { process: 'starting', pid, readiness: null, metrics: null };
  const [readiness, metrics] = await Promise.all([
    addressFile === null ? null : fetchText(addressFile, '/v1/ready'),
    fetchText(pid === null ? layout.metricsAddress : ownMetricsFile, '/metrics'),
  ]);
  return { process: 'listening', pid, readiness, metrics };
}

function readText(path: string): Promise<string | null> {
  return readFile(path, 'utf8').catch(() => null);
}

/** Returns the body, whatever the status, from the server whose URL is in a file. Null if there is no response. */
async function fetchText(addressFile: string, path: string): Promise<string | null> {
  try {
    const url = new URL(path, await readFile(addressFile, 'utf8'));
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(url, { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }, resolve).on('error', reject);
    });
    return await text(response);
  } catch {
    return null;
  }
}
