import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import { Lease, type TakeoverCause } from '#actors/pocket/signer/core/lease.ts';
import { type SafetyState, UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import type { NodeReport, Role, SafetyRecord, SignRequest } from '#actors/pocket/signer/protocol.ts';
import { consensusSignBytes, MESSAGE_VOTE } from '#chain/consensus/consensus.ts';
import { CodedError } from '#runtime/errors.ts';
import { Durable } from '../node/durable.ts';
import type { SimulatedNode } from '../node/node.ts';
import type { World } from '../world/world.ts';

/** What the server infers from a request for a signature that precedes a connection's first report. */
const IN_ROUNDS = {
  isSyncing: false,
  hasQuorum: true,
  isStalled: false,
  isLeader: false,
  wasActive: true,
  wantsHandover: false,
};

export type Reply<T> = { readonly body: T } | { readonly error: CodedError };

export const UNREACHABLE = { error: new CodedError('SIGNER_UNREACHABLE', 'no response') };

/** The response to a report. */
export interface RoleReply {
  readonly role: Role;
  readonly commitQc: Uint8Array | null;
}

export interface Takeover {
  readonly node: SimulatedNode;
  readonly cause: TakeoverCause;
}

/** Models the server of a remote signer around the real lease and the real rules. It handles one request at a time. */
export class SharedSigner {
  readonly takeovers: Takeover[] = [];
  readonly #world: World;
  readonly #nodes: number;
  readonly #record = new Durable<SafetyState>(UNSIGNED_STATE);
  readonly #reported = new Set<SimulatedNode>();
  /** Null while the process is down. */
  #lease: Lease | null = null;
  #busyUntilMs = 0;

  /** @param nodes how many the lease expects. With one, it lets every node sign */
  constructor(world: World, nodes: number) {
    this.#world = world;
    this.#nodes = nodes;
  }

  get record(): SafetyState {
    return this.#record.value;
  }

  start() {
    const { nowMs } = this.#world;
    this.#lease ??= new Lease({ nodes: this.#nodes, firstTerm: nowMs, startedMs: nowMs });
  }

  /** A power failure, which may lose a record that is written and not yet synced. */
  crash() {
    this.#lease = null;
    this.#busyUntilMs = 0;
    this.#reported.clear();
    this.#record.lose(this.#world.random.happens(0.5));
  }

  freeze(durationMs: number) {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#world.nowMs + durationMs);
  }

  /** @param isNoticed false if the connection ends without a packet, as in a power failure */
  disconnect(node: SimulatedNode, isNoticed: boolean) {
    this.#reported.delete(node);
    if (isNoticed) this.#lease?.onDisconnected(node.name);
  }

  report(node: SimulatedNode, report: NodeReport, respond: (reply: Reply<RoleReply>) => void) {
    this.#serve(0, respond, (lease) => {
      this.#reported.add(node);
      const role = this.#onReport(lease, node, report);
      const commitQc = lease.findMissedDecision(node.name, this.#world.nowMs);
      return () => ({ role, commitQc });
    });
  }

  readRecord(respond: (reply: Reply<SafetyRecord>) => void) {
    this.#serve(0, respond, () => {
      const { signed, ...record } = this.#record.value;
      return () => record;
    });
  }

  sign(node: SimulatedNode, request: SignRequest, respond: (reply: Reply<Uint8Array>) => void) {
    const world = this.#world;
    this.#serve(world.random.between(1, 8), respond, (lease) => {
      if (!this.#reported.has(node)) this.#onReport(lease, node, { ...IN_ROUNDS, height: request.height });
      if (!lease.isHeldBy(node.name)) throw new CodedError('SIGNER_STANDBY', 'another node holds the lease');
      const justify = request.type === MESSAGE_VOTE ? null : request.justify;
      const view = { ...request, justify, networkId: NETWORK_ID };
      const decision = node.options.signer.decide(this.#record.value, request, consensusSignBytes(view), node.disk);
      const signature = decision.kind === 'repeat' ? decision.signature : world.sign(node, view);
      if (decision.kind === 'sign') this.#record.write(decision.next(signature));
      return () => {
        this.#record.sync();
        lease.onSigned(request, world.nowMs);
        world.released(node, request);
        return signature;
      };
    });
  }

  #onReport(lease: Lease, node: SimulatedNode, report: NodeReport): Role {
    const { nowMs, trace } = this.#world;
    const { height } = this.#record.value;
    const cause = lease.onReport(node.name, report, height, nowMs);
    if (cause !== null) {
      this.takeovers.push({ node, cause });
      trace.note(nowMs, node.name, `gets the lease: ${cause}`);
    }
    return lease.roleOf(node.name, height, nowMs);
  }

  /** @param begin returns the rest of the work, which follows the sync of the disk */
  #serve<T>(syncMs: number, respond: (reply: Reply<T>) => void, begin: (lease: Lease) => () => T) {
    const world = this.#world;
    const lease = this.#lease;
    if (!lease) return respond(UNREACHABLE);
    const waitMs = Math.max(0, this.#busyUntilMs - world.nowMs);
    this.#busyUntilMs = world.nowMs + waitMs + syncMs + 1;
    world.after(waitMs, () => {
      if (lease !== this.#lease) return respond(UNREACHABLE);
      try {
        const finish = begin(lease);
        world.after(syncMs, () => respond(lease === this.#lease ? { body: finish() } : UNREACHABLE));
      } catch (error) {
        if (!(error instanceof CodedError)) throw error;
        respond({ error });
      }
    });
  }
}
