import { equalBytes } from '#chain/encoding/hex.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import type { Header } from '#chain/gen/ibc/cometbft_pb.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { encodeAck, packetCommitment } from '#chain/ibc/packet.ts';
import { TRANSFER_PORT } from '#chain/ibc/paths.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { Commitment, ProvenValue } from './core/chain.ts';
import { Failures } from './core/failures.ts';
import { isProven, keyToProve, packetMessage } from './core/packet-messages.ts';
import { findOverdue, planRound, type Task, taskKey } from './core/plan.ts';
import { isOutage } from './core/repeats.ts';
import { type Job, type JobOptions, type Outcome, reportFailure } from './job.ts';
import type { LightClient } from './light-client.ts';
import { type Item, sendBatch } from './send-batch.ts';

/** The open packets of one round: two full batches. The next round takes the next page, so none is starved. */
const PAGE = 126;
/** On a Cosmos chain each lookup is a search. Beyond this, the oldest packet is forgotten and looked up again. */
const MAX_CACHED_PACKETS = 1_000;
/** One packet can cause these for its whole batch. */
const PROOF_FAILURES = ['IBC_PROOF_INVALID', 'HTTP_TOO_LARGE'];
/** Every ICS-20 chain writes this for a success, which saves a search. */
const SUCCESS = encodeAck(null);

/** A channel's end, with the client there that follows the other end's chain. */
export interface ChannelSide {
  readonly channel: string;
  readonly client: LightClient;
}

/** Relays the packets of one direction of a channel, and their acknowledgements and timeouts. */
export class PacketJob implements Job {
  readonly subject: Job['subject'];
  readonly #labels: { readonly chain: string; readonly channel: string };
  readonly #from: ChannelSide;
  readonly #to: ChannelSide;
  readonly #options: JobOptions;
  readonly #isBacklogOnly: boolean;
  readonly #maxPacketBytes: number | undefined;
  readonly #failures = new Failures();
  readonly #packets = new Map<bigint, Packet>();
  #cursor: string | null = null;
  /** What the pages of the current pass have shown so far. */
  #pass = { open: 0, stuck: 0, filtered: 0, newest: 0n };
  #lastSequence: bigint | undefined;
  #wokenAtNs = 0n;

  /** @param isBacklogOnly ignores the packets that are sent after the first pass */
  constructor(
    from: ChannelSide,
    to: ChannelSide,
    options: JobOptions,
    isBacklogOnly: boolean,
    maxPacketBytes?: number,
  ) {
    this.subject = { chain: from.client.host.name, id: from.channel };
    this.#labels = { chain: from.client.host.name, channel: from.channel };
    this.#from = from;
    this.#to = to;
    this.#options = options;
    this.#isBacklogOnly = isBacklogOnly;
    this.#maxPacketBytes = maxPacketBytes;
  }

  async runRound(): Promise<Outcome> {
    if (this.#cursor === null) this.#pass = { open: 0, stuck: 0, filtered: 0, newest: 0n };
    const commitments = await this.#nextPage();
    const hasWorked = commitments.length > 0 && (await this.#relay(commitments));
    const { open, stuck, filtered } = this.#pass;
    if (this.#cursor === null) this.#options.metrics.filteredPackets.set(this.#labels, filtered);
    if (hasWorked) return 'worked';
    if (this.#cursor !== null || stuck + filtered < open) return 'waiting';
    return open === filtered ? 'idle' : 'stuck';
  }

  async #nextPage(): Promise<Commitment[]> {
    const cursor = this.#cursor;
    // After an error the pass starts again, because the cursor may be its cause.
    this.#cursor = null;
    const { items, next } = await this.#from.client.host.commitments(this.#from.channel, cursor, PAGE);
    this.#cursor = next;
    const commitments = items.filter(({ sequence }) => sequence <= (this.#lastSequence ?? sequence));
    this.#pass.open += commitments.length;
    for (const { sequence } of commitments) if (sequence > this.#pass.newest) this.#pass.newest = sequence;
    if (next === null) {
      this.#options.metrics.openPackets.set(this.#labels, this.#pass.open);
      if (this.#isBacklogOnly) this.#lastSequence ??= this.#pass.newest;
    }
    return commitments;
  }

  /** Returns true if a packet moved on. */
  async #relay(commitments: readonly Commitment[]): Promise<boolean> {
    const open = await this.#findPackets(commitments);
    if (open.length === 0) return false;
    const destination = this.#to.client.host;
    const sequences = open.map(({ sequence }) => sequence);
    const [received, head] = await Promise.all([destination.received(this.#to.channel, sequences), destination.head()]);
    const nowMs = this.#options.clock.monotonicMs();
    const maxPacketBytes = this.#maxPacketBytes;
    const unreceived = open.filter(({ sequence }) => !received.has(sequence));
    const { overdue, needsBlock } = findOverdue(unreceived, head, destination.nowNs(), this.#wokenAtNs);
    const ready = open.filter((packet) => !overdue.includes(packet));
    const plan = planRound({
      open: ready,
      received,
      destination: head,
      failures: this.#failures,
      nowMs,
      maxPacketBytes,
    });
    this.#pass.stuck += plan.stuck;
    this.#pass.filtered += plan.filtered;
    // Refunds go on while the destination's client is expired, and the other way round.
    const results = await Promise.allSettled([
      this.#deliverAll(this.#to.client, plan.toDestination),
      this.#deliverAll(this.#from.client, plan.toSource),
      needsBlock && this.#wakeDestination(),
    ]);
    const hasWorked = results.some((result) => result.status === 'fulfilled' && result.value);
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined && !hasWorked) throw failure.reason;
    if (failure !== undefined) reportFailure(this.#options, this, failure.reason);
    return hasWorked;
  }

  /** Returns true, because the next round can refund. */
  async #wakeDestination(): Promise<boolean> {
    const { host } = this.#to.client;
    const nowNs = host.nowNs();
    await host.wake().catch((error: unknown) => {
      // A chain that refuses the transfer is not asked again for these packets.
      if (hasCode(error, 'IBC_TX_FAILED')) this.#wokenAtNs = nowNs;
      throw error;
    });
    this.#wokenAtNs = nowNs;
    this.#options.log.info({ chain: host.name }, 'woke an idle chain, to prove a timeout');
    return true;
  }

  /** The packets behind the commitments. One that cannot be found, or does not match, is looked up again later. */
  async #findPackets(commitments: readonly Commitment[]): Promise<Packet[]> {
    const nowMs = this.#options.clock.monotonicMs();
    const cached = ({ sequence, hash }: Commitment): Packet[] => {
      const packet = this.#packets.get(sequence);
      return packet !== undefined && equalBytes(hash, packetCommitment(packet)) ? [packet] : [];
    };
    const unknown = commitments.filter((commitment) => cached(commitment).length === 0);
    this.#pass.stuck += unknown.filter(({ sequence }) => this.#failures.isStuck(lookupKey(sequence))).length;
    const wanted = unknown.filter(({ sequence }) => this.#failures.isDue(lookupKey(sequence), nowMs));
    if (wanted.length > 0) {
      const found: Packet[] = [];
      const sequences = wanted.map(({ sequence }) => sequence);
      const keep = (packets: readonly Packet[]): void => {
        for (const packet of packets) if (this.#hasOwnEnds(packet)) this.#packets.set(packet.sequence, packet);
      };
      try {
        keep(await this.#from.client.host.packets(this.#from.channel, sequences, found));
        const missing = wanted.filter((commitment) => cached(commitment).length === 0);
        this.#postponeLookups(missing, nowMs);
      } catch (error) {
        // The round goes on with what is known.
        keep(found);
        if (commitments.flatMap(cached).length === 0) throw error;
        reportFailure(this.#options, this, error);
      }
    }
    const packets = commitments.flatMap(cached);
    for (const sequence of [...this.#packets.keys()].slice(0, -MAX_CACHED_PACKETS)) this.#packets.delete(sequence);
    return packets;
  }

  #postponeLookups(commitments: readonly Commitment[], nowMs: number): void {
    const sequences = commitments.map(({ sequence }) => sequence);
    for (const sequence of sequences) this.#failures.record([lookupKey(sequence)], nowMs);
    // A first miss is normal: a node indexes a block after the commit, or another relayer has finished the packet.
    const missing = sequences.filter((sequence) => this.#failures.isStuck(lookupKey(sequence)));
    if (missing.length === 0) return;
    const error = new CodedError('IBC_PACKET_UNAVAILABLE', `The node of ${this.subject.chain} lacks these packets.`);
    reportFailure(this.#options, this, error, toLogFields(missing.map(String)));
  }

  /** A commitment does not cover the channel ends. */
  #hasOwnEnds(packet: Packet): boolean {
    const hasPorts = packet.sourcePort === TRANSFER_PORT && packet.destinationPort === TRANSFER_PORT;
    return hasPorts && packet.sourceChannel === this.#from.channel && packet.destinationChannel === this.#to.channel;
  }

  async #deliverAll(client: LightClient, batches: readonly Task[][]): Promise<boolean> {
    let hasWorked = false;
    const finish = (tasks: readonly Task[]): void => {
      hasWorked = true;
      this.#finish(tasks);
    };
    try {
      for (const batch of batches) {
        await sendBatch(client.host, await this.#prepare(client, batch), { finish, fail: this.#fail.bind(this) });
      }
    } catch (error) {
      if (!hasWorked) throw error;
      reportFailure(this.#options, this, error);
    }
    return hasWorked;
  }

  /** Proves a batch at the latest header. Returns its messages behind the update to that header. */
  async #prepare(client: LightClient, batch: readonly Task[]): Promise<Item[]> {
    const view = await client.loadActive();
    const proofs = await client.prove(batch.map(keyToProve)).catch((error: unknown) => {
      if (!PROOF_FAILURES.some((code) => hasCode(error, code))) throw error;
      this.#fail(batch, error);
    });
    if (proofs === undefined) return [];
    const { signedHeader, values } = proofs;
    const items: Item[] = [];
    try {
      for (const [i, proven] of values.entries()) {
        const message = await this.#toMessage(batch[i]!, proven, signedHeader.header);
        if (message !== null) items.push({ message, task: batch[i]! });
      }
    } catch (error) {
      if (items.length === 0) throw error;
    }
    if (items.length === 0) return [];
    return [...(await client.updatesTo(view, signedHeader)).map((message) => ({ message })), ...items];
  }

  /** Null if the task cannot be done at this header. */
  async #toMessage(task: Task, proven: ProvenValue, header: Header): Promise<IbcMessage | null> {
    if (!isProven(task, proven, header)) return null;
    if (task.action !== 'acknowledge') return packetMessage(task, proven.proof, header);
    try {
      return packetMessage(task, proven.proof, header, await this.#findAcknowledgement(task.packet, proven.value!));
    } catch (error) {
      if (isOutage(error)) throw error;
      this.#failures.record([taskKey(task)], this.#options.clock.monotonicMs());
      // A search may have reached a node that is behind, so the first misses are no failure.
      if (!hasCode(error, 'IBC_PACKET_UNAVAILABLE') || this.#failures.isStuck(taskKey(task)))
        reportFailure(this.#options, this, error, toLogFields([taskKey(task)]));
      return null;
    }
  }

  async #findAcknowledgement({ sequence }: Packet, hash: Uint8Array): Promise<Uint8Array> {
    const matches = (text: Uint8Array): boolean => equalBytes(sha256(text), hash);
    if (matches(SUCCESS)) return SUCCESS;
    const destination = this.#to.client.host;
    const found = (await destination.acknowledgements(this.#to.channel, sequence)).find(matches);
    if (found !== undefined) return found;
    throw new CodedError('IBC_PACKET_UNAVAILABLE', `The node of ${destination.name} lacks the acknowledgement.`);
  }

  #fail(tasks: readonly Task[], error: unknown): void {
    this.#failures.record(tasks.map(taskKey), this.#options.clock.monotonicMs());
    reportFailure(this.#options, this, error, toLogFields(tasks.map(taskKey)));
  }

  #finish(tasks: readonly Task[]): void {
    // If an endpoint keeps showing these tasks as undone, each repeat costs a fee, so it backs off like a failure.
    for (const task of tasks) this.#failures.record([taskKey(task)], this.#options.clock.monotonicMs());
    for (const { action } of tasks) this.#options.metrics.packets.inc({ ...this.#labels, action });
    this.#options.log.info({ ...this.#labels, ...toLogFields(tasks.map(taskKey)) }, 'relayed');
  }
}

function lookupKey(sequence: bigint): string {
  return `find/${sequence}`;
}

function toLogFields(packets: readonly string[]): object {
  return { packets: packets.length, first: packets[0], last: packets.at(-1) };
}
