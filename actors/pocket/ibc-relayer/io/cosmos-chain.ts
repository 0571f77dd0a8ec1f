import { create, type DescMessage, type MessageInitShape, type MessageShape, toBinary } from '@bufbuild/protobuf';
import { EmptySchema } from '@bufbuild/protobuf/wkt';
import { CodedError, hasCode } from '../../../../runtime/errors.ts';
import { MAX_VALIDATORS } from '../../chain/consensus/validators.ts';
import { fromHex, toHex } from '../../chain/encoding/hex.ts';
import * as sdk from '../../chain/gen/cosmos/sdk_pb.ts';
import type { Packet } from '../../chain/gen/ibc/channel_pb.ts';
import { type Validator, type ValidatorSet, ValidatorSetSchema } from '../../chain/gen/ibc/cometbft_pb.ts';
import { MerkleProofSchema } from '../../chain/gen/ibc/commitment_pb.ts';
import { CommitmentProofSchema } from '../../chain/gen/ibc/ics23_pb.ts';
import { type Header as ClientUpdate, ConsensusStateSchema } from '../../chain/gen/ibc/tendermint_pb.ts';
import { PROOF_SPECS } from '../../chain/ibc/ics23/specs.ts';
import { type IbcMessage, packIbcMessage } from '../../chain/ibc/messages.ts';
import { COMMITMENT_PREFIX, TRANSFER_PORT } from '../../chain/ibc/paths.ts';
import type { IbcHeight } from '../../chain/ibc/tendermint/height.ts';
import { toNs } from '../../chain/ibc/tendermint/time.ts';
import { MAX_IBC_MESSAGES } from '../../chain/transactions/ibc-messages.ts';
import type { CosmosChainConfig } from '../config.ts';
import type {
  Chain,
  Commitment,
  CommittedHeader,
  CreatedIds,
  Head,
  Page,
  Proofs,
  ProvenValue,
  StoredState,
  TransactionLimits,
} from '../core/chain.ts';
import { type AbciResponse, commitResult, statusResult, validatorsResult } from '../core/cosmos/comet-json.ts';
import { createdIds, sentPackets, writtenAcknowledgements } from '../core/cosmos/events.ts';
import { decodeResponse, invalidResponse, quote, updatesIn } from '../core/untrusted.ts';
import { CometRpc } from './comet-rpc.ts';
import { CosmosAccount } from './cosmos-account.ts';

const STORE_PATH = `store/${COMMITMENT_PREFIX}/key`;
/** CometBFT's largest page. */
const VALIDATORS_PER_PAGE = 100;
/** A transaction's signature, key and fee. */
const ENVELOPE_BYTES = 512;

/** A Cosmos SDK chain with ibc-go 8.5 or later, through CometBFT's RPC alone. */
export class CosmosChain implements Chain {
  readonly name: string;
  readonly proofSpecs = PROOF_SPECS.cosmos;
  readonly limits: TransactionLimits;
  readonly #rpc: CometRpc;
  readonly #account: () => Promise<CosmosAccount>;
  readonly #closing = new AbortController();

  constructor(name: string, config: CosmosChainConfig, secretKey: () => Promise<Uint8Array>) {
    this.name = name;
    this.limits = { maxMessages: MAX_IBC_MESSAGES, maxBytes: config.max_tx_bytes - ENVELOPE_BYTES };
    this.#rpc = new CometRpc(config.url);
    let account: CosmosAccount | undefined;
    this.#account = async () => {
      const key = await secretKey();
      account ??= new CosmosAccount(this.#rpc, config, key, this.#closing.signal);
      return account;
    };
  }

  head(): Promise<Head> {
    return this.#rpc.call('status', {}, statusResult);
  }

  async unbondingPeriodNs(): Promise<bigint> {
    const method = 'cosmos.staking.v1beta1.Query/Params';
    const { params } = await this.#grpc(method, EmptySchema, {}, sdk.QueryStakingParamsResponseSchema);
    return toNs(params?.unbondingTime);
  }

  latestHeader(): Promise<CommittedHeader> {
    return this.#rpc.call('commit', {}, commitResult);
  }

  async header(height: bigint): Promise<CommittedHeader | null> {
    try {
      return await this.#rpc.call('commit', { height: String(height) }, commitResult);
    } catch (error) {
      if (hasCode(error, 'IBC_ENDPOINT_ERROR')) return null;
      throw error;
    }
  }

  headerBetween(low: bigint, high: bigint): Promise<CommittedHeader | null> {
    return this.header((low + high) / 2n);
  }

  async validators(height: bigint): Promise<ValidatorSet> {
    const validators: Validator[] = [];
    for (let page = 1; page <= MAX_VALIDATORS / VALIDATORS_PER_PAGE; page++) {
      const params = { height: String(height), page: String(page), per_page: String(VALIDATORS_PER_PAGE) };
      const result = await this.#rpc.call('validators', params, validatorsResult);
      for (const validator of result.validators) validators.push(validator);
      // No hash covers the proposer, but ibc-go requires one.
      if (validators.length >= result.total) return create(ValidatorSetSchema, { validators, proposer: validators[0] });
    }
    throw invalidResponse(`height ${height} has more than ${MAX_VALIDATORS} validators`);
  }

  async read(key: string): Promise<Uint8Array | null> {
    const { value } = await this.#query(STORE_PATH, Buffer.from(key));
    return value.length === 0 ? null : value;
  }

  async prove(keys: readonly string[]): Promise<Proofs> {
    const signedHeader = await this.latestHeader();
    // A header has the app hash of the block before it.
    const height = signedHeader.header.height - 1n;
    return { signedHeader, values: await Promise.all(keys.map((key) => this.#proveKey(key, height))) };
  }

  async #proveKey(key: string, height: bigint): Promise<ProvenValue> {
    const { value, proofs } = await this.#query(STORE_PATH, Buffer.from(key), height);
    const proof = create(MerkleProofSchema, { proofs: proofs.map((op) => decodeResponse(CommitmentProofSchema, op)) });
    return { value: value.length === 0 ? null : value, proof: toBinary(MerkleProofSchema, proof) };
  }

  /** ibc-go recovers a client in place. */
  async clientInUse(clientId: string): Promise<string> {
    return clientId;
  }

  async consensusStates(
    clientId: string,
    revision: bigint,
    cursor: string | null,
    limit: number,
  ): Promise<Page<StoredState>> {
    const { consensusStates, pagination } = await this.#grpc(
      'ibc.core.client.v1.Query/ConsensusStates',
      sdk.QueryConsensusStatesRequestSchema,
      { clientId, pagination: pageRequest(cursor, limit) },
      sdk.QueryConsensusStatesResponseSchema,
    );
    const ofRevision = consensusStates
      .slice(0, limit)
      .filter(({ height }) => (height?.revisionNumber ?? 0n) === revision);
    const items = ofRevision.map(({ height, consensusState }) => ({
      height: height?.revisionHeight ?? 0n,
      state: decodeResponse(ConsensusStateSchema, consensusState?.value ?? new Uint8Array()),
    }));
    return { items, next: nextCursor(pagination) };
  }

  async commitments(channel: string, cursor: string | null, limit: number): Promise<Page<Commitment>> {
    const { commitments, pagination } = await this.#grpc(
      'ibc.core.channel.v1.Query/PacketCommitments',
      sdk.QueryPacketCommitmentsRequestSchema,
      { portId: TRANSFER_PORT, channelId: channel, pagination: pageRequest(cursor, limit) },
      sdk.QueryPacketCommitmentsResponseSchema,
    );
    const items = commitments.slice(0, limit).map(({ sequence, data }) => ({ sequence, hash: data }));
    return { items, next: nextCursor(pagination) };
  }

  async packets(channel: string, sequences: readonly bigint[]): Promise<Packet[]> {
    const found = new Map<bigint, Packet>();
    for (const sequence of sequences) {
      if (found.has(sequence)) continue;
      const conditions = { 'send_packet.packet_src_channel': channel, 'send_packet.packet_sequence': sequence };
      // A transaction that is too large to fetch must not hold up the other packets.
      const transactions = await this.#rpc.search(conditions).catch((error: unknown) => {
        if (hasCode(error, 'HTTP_TOO_LARGE')) return [];
        throw error;
      });
      // A larger packet would not fit into the transaction that acknowledges it.
      const packets = transactions
        .flatMap(({ events }) => sentPackets(events, channel))
        .filter(({ data }) => data.length <= this.limits.maxBytes);
      for (const packet of packets) if (sequences.includes(packet.sequence)) found.set(packet.sequence, packet);
    }
    return [...found.values()];
  }

  async received(channel: string, sequences: readonly bigint[]): Promise<Set<bigint>> {
    const unreceived = await this.#grpc(
      'ibc.core.channel.v1.Query/UnreceivedPackets',
      sdk.QueryUnreceivedPacketsRequestSchema,
      { portId: TRANSFER_PORT, channelId: channel, packetCommitmentSequences: [...sequences] },
      sdk.QueryUnreceivedPacketsResponseSchema,
    );
    const received = new Set(sequences);
    for (const sequence of unreceived.sequences) received.delete(sequence);
    return received;
  }

  async acknowledgements(channel: string, sequence: bigint): Promise<Uint8Array[]> {
    const transactions = await this.#rpc.search({
      'write_acknowledgement.packet_dst_channel': channel,
      'write_acknowledgement.packet_sequence': sequence,
    });
    return transactions.flatMap(({ events }) => writtenAcknowledgements(events, channel, sequence));
  }

  async suspectUpdates(clientId: string, height?: IbcHeight): Promise<ClientUpdate[]> {
    const transactions = await this.#rpc.search(
      height === undefined
        ? { 'client_misbehaviour.client_id': clientId }
        : {
            'update_client.client_id': clientId,
            'update_client.consensus_heights': `${height.revisionNumber}-${height.revisionHeight}`,
          },
    );
    return transactions.flatMap(({ bytes }) => {
      const { bodyBytes } = decodeResponse(sdk.TxRawSchema, bytes);
      return updatesIn(decodeResponse(sdk.TxBodySchema, bodyBytes).messages, clientId);
    });
  }

  async submit(messages: readonly IbcMessage[]): Promise<CreatedIds> {
    const account = await this.#account();
    const signed = messages.map((message) => packIbcMessage({ ...message, signer: account.address }));
    return createdIds(await account.send(signed));
  }

  close(): Promise<void> {
    this.#closing.abort();
    return this.#rpc.close();
  }

  /** Calls a gRPC method of the application through `abci_query`. */
  async #grpc<Request extends DescMessage, Response extends DescMessage>(
    method: string,
    requestSchema: Request,
    request: MessageInitShape<Request>,
    responseSchema: Response,
  ): Promise<MessageShape<Response>> {
    const { value } = await this.#query(`/${method}`, toBinary(requestSchema, create(requestSchema, request)));
    return decodeResponse(responseSchema, value);
  }

  async #query(path: string, data: Uint8Array, provenAt?: bigint): Promise<AbciResponse> {
    const response = await this.#rpc.query(path, data, provenAt);
    if (response.code === 0) return response;
    throw new CodedError('IBC_ENDPOINT_ERROR', `The query ${path} failed on ${this.name}: ${quote(response.log)}`);
  }
}

function pageRequest(cursor: string | null, limit: number): MessageInitShape<typeof sdk.PageRequestSchema> {
  return { key: fromHex(cursor ?? ''), limit: BigInt(limit) };
}

function nextCursor(page: sdk.PageResponse | undefined): string | null {
  return page === undefined || page.nextKey.length === 0 ? null : toHex(page.nextKey);
}
