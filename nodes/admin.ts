import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { gunzipSync, gzip } from 'node:zlib';
import * as z from 'zod';
import {
  type PeerChange,
  type PeerChangeResult,
  type PeerList,
  peerChangeResultSchema,
  peerChangeSchema,
  peerListSchema,
} from '#actors/pocket/p2p/core/peer-control.ts';
import { homeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { type ControlServer, sendControlRequest, serveControlSocket } from '#runtime/io/control-socket.ts';
import { type ActorStatus, FAULTS, type Fault } from '#runtime/supervision/child-spec.ts';
import { type CpuProfile, MAX_PROFILE_MS } from '#runtime/supervision/threads/cpu-profile.ts';
import { PROFILER_TIMEOUT_MS } from '#runtime/supervision/threads/profiler.ts';
import type { OperatorRequests } from './operator-requests.ts';
import type { TraceSampling } from './tracing.ts';

/** Status and fault commands return immediately, unless the main thread is very busy. */
const ANSWER_TIMEOUT_MS = 15_000;
/** The timeout of a graceful restart. The slowest case is persistence waiting for a database that is starting. */
const RESTART_TIMEOUT_MS = 180_000;

/** The actor that holds the validator key. It is never profiled. */
export const SIGNER = 'signer';

const actor = z.string().min(1).max(64);
const requestSchema = z.discriminatedUnion('action', [
  z.strictObject({ action: z.literal('status') }),
  z.strictObject({ action: z.literal('kill'), actor, by: z.enum(FAULTS) }),
  z.strictObject({ action: z.literal('restart'), actor }),
  z.strictObject({ action: z.literal('profile'), actor, duration_ms: z.int().min(1).max(MAX_PROFILE_MS) }),
  z.strictObject({ action: z.literal('tracing'), sample: z.number().min(0).max(1).optional() }),
  z.strictObject({ action: z.literal('peers'), change: peerChangeSchema.optional() }),
  z.strictObject({ action: z.literal('handover') }),
]);
type AdminRequest = z.infer<typeof requestSchema>;

const figure = z.number().nullable();
const statusSchema: z.ZodType<ActorStatus> = z.object({
  name: z.string(),
  group: z.string(),
  dependents: z.array(z.string()),
  phase: z.enum(['starting', 'readying', 'running', 'waiting', 'resting', 'down', 'ended']),
  up: z.boolean(),
  incarnation: z.int(),
  restarts: z.int(),
  uptime_ms: figure,
  recovery_ms: figure,
  lastDeath: z
    .object({
      at_ms: z.number(),
      code: z.string(),
      message: z.string(),
      selfInflicted: z.boolean(),
      report: z.string().nullable(),
    })
    .nullable(),
  silent_ms: figure,
  cpu_s: figure,
  heap_bytes: figure,
  external_bytes: figure,
  live_heap_bytes: figure,
  delay_ms: figure,
  waiting: figure,
  slow_handler: z.object({ name: z.string(), waited_ms: z.number() }).optional(),
});
const statusesSchema = z.array(statusSchema);

/** The running node that admin commands act on. */
export interface AdminTarget {
  /** In start order. */
  status(): ActorStatus[];
  /** Resolves when the kill is issued, not when the actor has restarted. @throws ACTOR_UNKNOWN, ACTOR_DOWN */
  kill(actor: string, by?: Fault): Promise<void>;
  /** Resolves when the actor is running again. @throws ACTOR_UNKNOWN */
  restart(actor: string): Promise<void>;
  /** @throws ACTOR_UNKNOWN, ACTOR_DOWN, PROFILE_FAILED */
  profile(actor: string, durationMs: number): Promise<CpuProfile>;
  /** Only a Pocket node has this, and `operator`. */
  readonly tracing?: TraceSampling;
  readonly operator?: Pick<OperatorRequests, 'listPeers' | 'changePeers' | 'handOver'>;
}

/** Serves `potoroo actor`, `peer`, `debug` and `signer handover` for a running node. */
export function serveAdmin(wanted: string, node: AdminTarget): Promise<ControlServer> {
  const handle = async (request: AdminRequest): Promise<unknown> => {
    if (request.action === 'status') return node.status();
    if (request.action === 'kill') return node.kill(request.actor, request.by);
    if (request.action === 'restart') return node.restart(request.actor);
    if (request.action === 'profile') return recordProfile(node, request.actor, request.duration_ms);
    if (request.action === 'tracing') return switchTracing(node, request.sample);
    const { operator } = node;
    if (operator === undefined)
      throw new CodedError('ACTOR_UNKNOWN', 'this process has no p2p actor. Select a Pocket node');
    if (request.action === 'handover') return operator.handOver();
    return request.change === undefined ? operator.listPeers() : operator.changePeers(request.change);
  };
  return serveControlSocket({ wanted, schema: requestSchema, handle });
}

/** The profile is compressed, because a long one would exceed the limit of a response. */
async function recordProfile(node: AdminTarget, actor: string, durationMs: number): Promise<string> {
  if (actor === SIGNER)
    throw new CodedError('PROFILE_FAILED', `${actor} holds a key, and is never profiled. Select another actor`);
  const json = JSON.stringify(await node.profile(actor, durationMs));
  return (await promisify(gzip)(json)).toString('base64');
}

function switchTracing({ tracing }: AdminTarget, sample: number | undefined): number {
  if (tracing === undefined) throw new CodedError('TRACES_OFF', 'this process records no traces. Select a Pocket node');
  if (sample !== undefined) tracing.set(sample);
  return tracing.sample;
}

/** A client for the admin socket of the node in a home. Every call @throws NODE_NOT_RUNNING, ORDER_TIMEOUT */
export class AdminClient {
  readonly #home: string;

  constructor(home: string) {
    this.#home = home;
  }

  /** The actors in start order. */
  status(timeoutMs = ANSWER_TIMEOUT_MS): Promise<ActorStatus[]> {
    return this.#query({ action: 'status' }, statusesSchema, timeoutMs);
  }

  peers(): Promise<PeerList> {
    return this.#query({ action: 'peers' }, peerListSchema);
  }

  /** @throws PEER_INVALID, PEER_UNKNOWN, PEER_BANNED, PEER_RULES_* */
  changePeers(change: PeerChange): Promise<PeerChangeResult> {
    return this.#query({ action: 'peers', change }, peerChangeResultSchema);
  }

  /** @throws ACTOR_UNKNOWN, ACTOR_DOWN, PROFILE_FAILED */
  async profile(actor: string, durationMs: number): Promise<CpuProfile> {
    const timeoutMs = durationMs + 2 * PROFILER_TIMEOUT_MS + ANSWER_TIMEOUT_MS;
    const packed = await this.#send({ action: 'profile', actor, duration_ms: durationMs }, timeoutMs);
    return JSON.parse(gunzipSync(Buffer.from(String(packed), 'base64')).toString());
  }

  /** Returns the fraction of traces that are recorded. @param sample the new fraction @throws TRACES_OFF */
  tracing(sample?: number): Promise<number> {
    return this.#query({ action: 'tracing', sample }, z.number());
  }

  /** Makes the node a standby. @returns the height of the handover, or null if it already was one @throws SIGNER_* */
  async handOver(): Promise<bigint | null> {
    return (await this.#query({ action: 'handover' }, z.object({ height: z.coerce.bigint().nullable() }))).height;
  }

  /** Kills an actor, which is then restarted. @throws ACTOR_UNKNOWN, ACTOR_DOWN */
  async kill(actor: string, by: Fault): Promise<void> {
    await this.#send({ action: 'kill', actor, by }, ANSWER_TIMEOUT_MS);
  }

  /** Resolves when the actor is running again. @throws ACTOR_UNKNOWN */
  async restart(actor: string): Promise<void> {
    await this.#send({ action: 'restart', actor }, RESTART_TIMEOUT_MS);
  }

  async #query<T>(request: AdminRequest, schema: z.ZodType<T>, timeoutMs = ANSWER_TIMEOUT_MS): Promise<T> {
    const answer = schema.safeParse(await this.#send(request, timeoutMs));
    if (answer.success) return answer.data;
    throw new CodedError(
      'NODE_ANSWER',
      `the node on ${this.#home} returned an unexpected response. Use the same version as the node`,
    );
  }

  #send(request: AdminRequest, timeoutMs: number): Promise<unknown> {
    return sendControlRequest(socketOf(this.#home), request, { timeoutMs, absent: () => notRunning(this.#home) });
  }
}

/** @throws ACTOR_UNKNOWN */
export function findActor(actors: readonly ActorStatus[], name: string): ActorStatus {
  const found = actors.find((actor) => actor.name === name);
  if (found !== undefined) return found;
  const names = actors.map((actor) => actor.name).join(', ');
  throw new CodedError('ACTOR_UNKNOWN', `there is no actor ${name}: the node has ${names}`, { name });
}

/** Part of node.json. */
const nodeFileSchema = z.object({ admin_socket: z.string() });

/** @throws NODE_NOT_RUNNING */
function socketOf(home: string): string {
  try {
    return nodeFileSchema.parse(JSON.parse(readFileSync(homeLayout(home).nodeFile, 'utf8'))).admin_socket;
  } catch {
    throw notRunning(home);
  }
}

function notRunning(home: string): CodedError {
  return new CodedError(
    'NODE_NOT_RUNNING',
    `no node accepts admin commands in ${home}. Start it with \`potoroo start --home ${shellWord(home)}\`, or check its log`,
    { home },
  );
}
