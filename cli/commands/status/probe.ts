import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import { isLocalGatewayHome } from '#actors/pocket/gateway/io/local-servicers.ts';
import { getConsensusState, getHealth, getRetention, type Health } from '#api/routes/node.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import { POLL_OPTIONS } from '#local-network/node-observer.ts';
import { AdminClient } from '#nodes/admin.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { leaseHolder } from '#runtime/io/files/lease.ts';
import type { ActorStatus, LastDeath } from '#runtime/supervision/child-spec.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import { readTakeoverCost, type TakeoverCost } from '../../client/takeover.ts';
import { remoteHostName } from '../../process/lock.ts';

const nodeFileSchema = z.object({
  pid: z.int(),
  started: z.string(),
  rpc_url: z.string().nullable(),
  metrics_url: z.string().nullable(),
});

type Sync = Pick<ResponseOf<typeof getConsensusState>['sync'], 'target' | 'rate_blocks_per_s' | 'eta_s'>;

/** The fields of an actor that `status` shows. */
export interface ActorSummary extends Pick<ActorStatus, 'name' | 'restarts'> {
  readonly lastDeath: Pick<LastDeath, 'at_ms' | 'code'> | null;
}

/** The raw observations that a status is built from. */
export interface NodeProbe {
  /** False for a home that has only relay roles. */
  readonly hasNode: boolean;
  /** True for the home of `gateway local`. Its process is probed like a node's, but has no HTTP API. */
  readonly isLocalGateway?: boolean;
  /** The process that holds the home, or null if none is running. */
  readonly pid: number | null;
  /** The host name of that process, if it runs in another container or on another machine. */
  readonly host: string | null;
  /** When the node finished starting, in ms since the epoch. Null while it is starting. */
  readonly startedMs: number | null;
  readonly health: Health | null;
  /** Why the health request failed, as `CODE: message`. */
  readonly silence: string;
  /** True if the supervisor accepted a request, and did not answer it in time. */
  readonly isSupervisorSilent?: boolean;
  readonly sync: Sync | null;
  readonly retention: Pick<ResponseOf<typeof getRetention>, 'pruned' | 'from_snapshot' | 'blocks_from'> | null;
  readonly actors: readonly ActorSummary[];
  readonly rssBytes: number | null;
  /** Of a stopped node: why its genesis file does not fit its home. */
  readonly launchProblem?: string | null;
  readonly takeover?: TakeoverCost | null;
}

/** Probes the node of a home through its files, HTTP API and supervisor. Sources that do not respond are left out. */
export async function probeNode(layout: HomeLayout): Promise<NodeProbe> {
  const holder = await leaseHolder(layout.lock);
  const [pid, host] = holder === null ? [null, null] : [holder.pid, remoteHostName(holder)];
  const node = pid === null ? null : readNodeFile(layout);
  const isLocalGateway = attempt(() => isLocalGatewayHome(layout)) === true;
  if (node === null) {
    const unknown = { startedMs: null, health: null, sync: null, retention: null, rssBytes: null };
    const hasNode =
      isLocalGateway || pid !== null || [layout.genesis, layout.validatorKey, layout.signer].some(existsSync);
    const launchProblem =
      hasNode && !isLocalGateway && pid === null
        ? await (await import('#config/launch-check.ts')).findLaunchProblem(layout)
        : null;
    return { ...unknown, launchProblem, hasNode, isLocalGateway, pid, host, silence: '', actors: [] };
  }
  const [health, sync, retention, actors, metrics, takeover] = await Promise.all([
    request(node.rpc_url, (client) => client.call(getHealth)).catch(toErrorRecord),
    request(node.rpc_url, (client) => client.call(getConsensusState)).catch(() => null),
    request(node.rpc_url, (client) => client.call(getRetention)).catch(() => null),
    new AdminClient(layout.home).status(POLL_OPTIONS.timeoutMs).catch(toErrorRecord),
    request(node.metrics_url, (client) => client.get('/metrics')).catch(() => ''),
    request(node.rpc_url, readTakeoverCost).catch(() => null),
  ]);
  return {
    hasNode: true,
    isLocalGateway,
    pid,
    host,
    startedMs: Date.parse(node.started),
    health: 'code' in health ? null : health,
    silence: 'code' in health ? `${health.code}: ${health.message}` : '',
    sync: sync?.sync ?? null,
    retention,
    actors: 'code' in actors ? [] : actors,
    isSupervisorSilent: 'code' in actors && actors.code === 'ORDER_TIMEOUT',
    takeover,
    rssBytes: sumMetric(metrics, 'process_resident_memory_bytes') || null,
  };
}

export function readNodeFile({ nodeFile }: HomeLayout): z.infer<typeof nodeFileSchema> | null {
  try {
    return nodeFileSchema.parse(JSON.parse(readFileSync(nodeFile, 'utf8')));
  } catch {
    // The file is written once the node is up.
    return null;
  }
}

async function request<T>(url: string | null, send: (client: NodeClient) => Promise<T>): Promise<T> {
  if (url === null) throw new CodedError('NODE_UNREACHABLE', 'the node is not listening yet');
  return withClient(url, send, POLL_OPTIONS);
}
