import { IbcChain, ibcGenesis, type Snapshot, type TestClock } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import type { Header as ClientUpdate } from '#chain/gen/ibc/tendermint_pb.ts';
import { PROOF_SPECS } from '#chain/ibc/ics23/specs.ts';
import { type IbcMessage, packIbcMessage } from '#chain/ibc/messages.ts';
import { ACK_ERRORS, encodeAck } from '#chain/ibc/packet.ts';
import { consensusStatePrefix, packetKey, receiptKey, substituteKey } from '#chain/ibc/paths.ts';
import { NS_PER_MS, NS_PER_SECOND } from '#chain/ibc/tendermint/time.ts';
import { decodeConsensusState, decodePacket } from '#chain/ibc/values.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Chain, CommittedHeader, CreatedIds, Head } from '../core/chain.ts';
import { lastNumber } from '../core/potoroo-responses.ts';
import { updatesIn } from '../core/untrusted.ts';

/** The real ledger in memory, behind the relayer's interface. Each request for the latest header commits a block. */
export class LedgerChain implements Chain {
  readonly name: string;
  readonly proofSpecs = PROOF_SPECS.potoroo;
  readonly limits = { maxMessages: 64, maxBytes: 200_000 };
  readonly ledger: IbcChain;
  /** The messages of each transaction that was sent. */
  readonly sent: (readonly IbcMessage[])[] = [];
  readonly evidence: ClientUpdate[] = [];
  readonly #created = new Map<string, CreatedIds>();
  readonly #snapshots = new Map<bigint, Snapshot>();

  constructor(name: string, clock?: TestClock) {
    this.name = name;
    this.ledger = new IbcChain(ibcGenesis(name), clock);
  }

  /** Leaves a height without a header before each one, so that the signers can change at any time. */
  snapshot(): Snapshot {
    this.ledger.do();
    const snapshot = this.ledger.snapshot();
    this.#snapshots.set(snapshot.height.revisionHeight, snapshot);
    return snapshot;
  }

  async head(): Promise<Head> {
    return { chainId: this.name, height: this.ledger.height, timeNs: this.nowNs() };
  }

  nowNs(): bigint {
    return this.ledger.clock.nowMs * NS_PER_MS;
  }

  async wake() {
    this.ledger.do();
  }

  async unbondingPeriodNs() {
    return 14n * 86_400n * NS_PER_SECOND;
  }

  async latestHeader() {
    return this.snapshot().header.signedHeader as CommittedHeader;
  }

  async header(height: bigint) {
    return (this.#snapshots.get(height)?.header.signedHeader ?? null) as CommittedHeader | null;
  }

  headerBetween(low: bigint, high: bigint) {
    const heights = [...this.#snapshots.keys()].filter((height) => height > low && height < high);
    return this.header(heights[heights.length >> 1] ?? 0n);
  }

  async validators(height: bigint) {
    return (this.#snapshots.get(height) ?? this.#snapshots.get(height - 1n))!.header.validatorSet!;
  }

  async read(key: string) {
    return this.ledger.values.ibc.get(key) ?? null;
  }

  async prove(keys: readonly string[]) {
    const { header, prove } = this.snapshot();
    const values = keys.map((key) => ({ value: this.ledger.values.ibc.get(key) ?? null, proof: prove(key) }));
    return { signedHeader: header.signedHeader as CommittedHeader, values };
  }

  async clientInUse(clientId: string) {
    const substitute = await this.read(substituteKey(clientId));
    return substitute === null ? clientId : new TextDecoder().decode(substitute);
  }

  async consensusStates(clientId: string, revision: bigint, cursor: string | null, limit: number) {
    const { entries, next } = this.#list(consensusStatePrefix(clientId, revision), cursor, limit);
    return {
      items: entries.map(([key, value]) => ({ height: lastNumber(key), state: decodeConsensusState(value) })),
      next,
    };
  }

  async commitments(channel: string, cursor: string | null, limit: number) {
    const { entries, next } = this.#list(`commitments/ports/transfer/channels/${channel}/`, cursor, limit);
    return { items: entries.map(([key, hash]) => ({ sequence: lastNumber(key), hash })), next };
  }

  async packets(channel: string, sequences: readonly bigint[], _found?: Packet[]) {
    return sequences
      .flatMap((sequence) => this.ledger.values.token.get(packetKey(channel, sequence)) ?? [])
      .map(decodePacket);
  }

  async received(channelId: string, sequences: readonly bigint[]) {
    const end = { portId: 'transfer', channelId };
    return new Set(sequences.filter((sequence) => this.ledger.values.ibc.has(receiptKey(end, sequence))));
  }

  async acknowledgements() {
    return ACK_ERRORS.map(encodeAck);
  }

  async suspectUpdates(clientId: string, height?: { revisionHeight: bigint }) {
    const updates = updatesIn(this.sent.flat().map(packIbcMessage), clientId);
    return updates.filter(({ signedHeader }) => signedHeader!.header!.height === height?.revisionHeight);
  }

  async submit(messages: readonly IbcMessage[], onSent?: (hash: string) => void): Promise<CreatedIds> {
    this.sent.push(messages);
    const outcome = this.ledger.relay(...messages);
    if (outcome !== 'ok') throw new CodedError('IBC_TX_FAILED', outcome);
    const [id] = this.ledger.created;
    const [hash, created] = [String(this.sent.length).padStart(64, '0'), { client: id, connection: id, channel: id }];
    this.#created.set(hash, created);
    onSent?.(hash);
    return created;
  }

  async createdBy(hash: string) {
    return this.#created.get(hash) ?? null;
  }

  async funds() {
    return { address: 'relayer', denom: 'upokt', balance: 5n, fee: 1n, minBalance: 10n };
  }

  failOver() {}

  async submitEvidence(update: ClientUpdate) {
    return this.evidence.push(update);
  }

  async close() {}

  #list(prefix: string, cursor: string | null, limit: number) {
    const rest = [...this.ledger.values.ibc].filter(([key]) => key.startsWith(prefix) && key > (cursor ?? ''));
    const entries = rest.sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, limit);
    return { entries, next: rest.length > limit ? entries.at(-1)![0] : null };
  }
}
