import { create, type DescMessage, type MessageInitShape, type MessageShape, toBinary } from '@bufbuild/protobuf';
import { EmptySchema } from '@bufbuild/protobuf/wkt';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import * as sdk from '#chain/gen/cosmos/sdk_pb.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import { type Validator, type ValidatorSet, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { MerkleProofSchema } from '#chain/gen/ibc/commitment_pb.ts';
import { CommitmentProofSchema } from '#chain/gen/ibc/ics23_pb.ts';
import { type Header as ClientUpdate, ConsensusStateSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { PROOF_SPECS } from '#chain/ibc/ics23/specs.ts';
import { type IbcMessage, packIbcMessage } from '#chain/ibc/messages.ts';
import { COMMITMENT_PREFIX, TRANSFER_PORT } from '#chain/ibc/paths.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';
import { NS_PER_MS, toNs } from '#chain/ibc/tendermint/time.ts';
import { MAX_IBC_MESSAGES } from '#chain/transactions/rows/ibc.ts';
import { CodedError, hasCode, orNull, toErrorRecord } from '#runtime/errors.ts';
import { type CosmosChainConfig, endpointsOf } from '../config.ts';
import type {
  Chain,
  Commitment,
  CommittedHeader,
  CreatedIds,
  Funds,
  Head,
  Page,
  Proofs,
  ProvenValue,
  StoredState,
  TransactionLimits,
} from '../core/chain.ts';
import { commitResult, validatorsResult } from '../core/cosmos/comet-json.ts';
import { createdIds, sentPackets, writtenAcknowledgements } from '../core/cosmos/events.ts';
import { feeFor, parseGasPrice } from '../core/cosmos/gas-price.ts';
import { decodeResponse, invalidResponse, updatesIn } from '../core/untrusted.ts';
import { CometRpc } from './comet-rpc.ts';
import { CosmosAccount } from './cosmos-account.ts';
import type { Warn } from './endpoints.ts';
import { poll } from './poll.ts';

const STORE_PATH = `store/${COMMITMENT_PREFIX}/key`;
/** CometBFT's largest page. */
const VALIDATORS_PER_PAGE = 100;
/** A transaction's signature, key and fee. */
const ENVELOPE_BYTES = 512;
/** Few, so that the requests of other jobs get their turn. */
const PROOFS_AT_ONCE = 4;
/** After this time a batch goes with the proofs that it has, before the node prunes their height. */
const PROVING_MS = 30_000;
/** The gas limit for a client update with one packet, roughly. */
const USUAL_GAS = 400_000n;
/** By default, a balance is low if it pays for fewer transactions of max_gas. */
const RESERVE_TRANSACTIONS = 10n;
/** CometBFT's light client compares a header with the time of the host's latest block. */
const FUTURE_HEADER = /new header has a time from the future/;
/** The wait for the block after a transaction. */
const NEXT_BLOCK_MS = 180_000;

/** A Cosmos SDK chain with ibc-go 8.5 or later, through CometBFT's RPC alone. */
export class CosmosChain implements Chain {
  readonly name: string;
  readonly proofSpecs = PROOF_SPECS.cosmos;
  readonly limits: TransactionLimits;
  readonly rpc: CometRpc;
  readonly config: CosmosChainConfig;
  readonly account: () => Promise<CosmosAccount>;
  /** Jobs that find the chain idle at the same time share one transaction. */
  #waking: Promise<void> | undefined;

  constructor(name: string, config: CosmosChainConfig, secretKey: () => Promise<Uint8Array>, warn?: Warn) {
    this.name = name;
    this.config = config;
    this.limits = { maxMessages: MAX_IBC_MESSAGES, maxBytes: config.max_tx_bytes - ENVELOPE_BYTES };
    this.rpc = new CometRpc(endpointsOf(config), warn);
    let account: CosmosAccount | undefined;
    this.account = async () => {
      const key = await secretKey();
      account ??= new CosmosAccount(this.rpc, config, key);
      return account;
    };
  }

  head(): Promise<Head> {
    return this.rpc.status();
  }

  nowNs(): bigint {
    return BigInt(Date.now()) * NS_PER_MS;
  }

  wake(): Promise<void> {
    this.#waking ??= this.#sendToSelf().finally(() => (this.#waking = undefined));
    return this.#waking;
  }

  async #sendToSelf(): Promise<void> {
    const account = await this.account();
    const amount = [{ denom: parseGasPrice(account.gasPrice).denom, amount: '1' }];
    const send = create(sdk.MsgSendSchema, { fromAddress: account.address, toAddress: account.address, amount });
    const value = toBinary(sdk.MsgSendSchema, send);
    const committed = await account.send([{ typeUrl: '/cosmos.bank.v1beta1.MsgSend', value }]);
    // A block's time is that of the votes for its parent, so only the next one is current. The new app hash causes it.
    const hasNext = async (): Promise<true | undefined> =>
      (await this.rpc.read(STORE_PATH, Buffer.from('nextClientSequence'))).height > (committed?.height ?? 0n) ||
      undefined;
    await poll(hasNext, NEXT_BLOCK_MS, this.rpc.endpoints.signal);
  }

  async unbondingPeriodNs(): Promise<bigint> {
    const method = 'cosmos.staking.v1beta1.Query/Params';
    const query = this.query(method, sdk.QueryStakingParamsResponseSchema);
    const periodNs = toNs((await orNull(query, 'IBC_ENDPOINT_ERROR'))?.params?.unbondingTime);
    if (periodNs > 0n) return periodNs;
    const problem = `${this.name} does not answer the staking module's query, so its unbonding period is unknown`;
    throw new CodedError('IBC_UNBONDING_UNKNOWN', `${problem}. Pass it with --unbonding-period.`);
  }

  latestHeader(): Promise<CommittedHeader> {
    return this.rpc.latestHeader();
  }

  header(height: bigint): Promise<CommittedHeader | null> {
    return orNull(this.rpc.call('commit', { height: String(height) }, commitResult), 'IBC_ENDPOINT_ERROR');
  }

  /** Moves up from the middle, because a node prunes its oldest headers. */
  async headerBetween(low: bigint, high: bigint): Promise<CommittedHeader | null> {
    if (high - low < 2n) return null;
    const middle = (low + high) / 2n;
    return (await this.header(middle)) ?? this.headerBetween(middle, high);
  }

  async validators(height: bigint): Promise<ValidatorSet> {
    const validators: Validator[] = [];
    for (let page = 1; page <= MAX_VALIDATORS / VALIDATORS_PER_PAGE; page++) {
      const params = { height: String(height), page: String(page), per_page: String(VALIDATORS_PER_PAGE) };
      const result = await this.rpc.call('validators', params, validatorsResult);
      for (const validator of result.validators) validators.push(validator);
      // No hash covers the proposer, but ibc-go requires one.
      if (validators.length >= result.total) return create(ValidatorSetSchema, { validators, proposer: validators[0] });
    }
    throw invalidResponse(`height ${height} has more than ${MAX_VALIDATORS} validators`);
  }

  async read(key: string): Promise<Uint8Array | null> {
    const { value } = await this.rpc.read(STORE_PATH, Buffer.from(key));
    return value.length === 0 ? null : value;
  }

  async prove(keys: readonly string[]): Promise<Proofs> {
    const signedHeader = await this.latestHeader();
    // A header has the app hash of the block before it.
    const height = signedHeader.header.height - 1n;
    const deadlineMs = performance.now() + PROVING_MS;
    const values: ProvenValue[] = [];
    while (values.length < keys.length && performance.now() < deadlineMs) {
      const next = keys.slice(values.length, values.length + PROOFS_AT_ONCE);
      for (const result of await Promise.allSettled(next.map((key) => this.#proveKey(key, height)))) {
        if (result.status === 'fulfilled') values.push(result.value);
        else if (values.length === 0) throw result.reason;
        else return { signedHeader, values };
      }
    }
    return { signedHeader, values };
  }

  async #proveKey(key: string, height: bigint): Promise<ProvenValue> {
    const { value, proofs } = await this.rpc.prove(STORE_PATH, Buffer.from(key), height);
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

  async packets(channel: string, sequences: readonly bigint[], found: Packet[] = []): Promise<Packet[]> {
    const missing = new Set(sequences);
    for (const sequence of sequences) {
      if (!missing.has(sequence)) continue;
      const conditions = { 'send_packet.packet_src_channel': channel, 'send_packet.packet_sequence': sequence };
      // A transaction that is too large to fetch must not hold up the other packets.
      const transactions = await this.rpc.search(conditions).catch((error: unknown) => {
        if (hasCode(error, 'HTTP_TOO_LARGE')) return [];
        throw error;
      });
      // A larger packet would not fit into the transaction that acknowledges it.
      const packets = transactions
        .flatMap(({ events }) => sentPackets(events, channel))
        .filter(({ data }) => data.length <= this.limits.maxBytes);
      for (const packet of packets) if (missing.delete(packet.sequence)) found.push(packet);
    }
    return found;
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
    const transactions = await this.rpc.search({
      'write_acknowledgement.packet_dst_channel': channel,
      'write_acknowledgement.packet_sequence': sequence,
    });
    return transactions.flatMap(({ events }) => writtenAcknowledgements(events, channel, sequence));
  }

  async suspectUpdates(clientId: string, height?: IbcHeight): Promise<ClientUpdate[]> {
    const transactions = await this.rpc.search(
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

  async submit(messages: readonly IbcMessage[], onSent?: (hash: string) => void): Promise<CreatedIds> {
    const account = await this.account();
    const signed = messages.map((message) => packIbcMessage({ ...message, signer: account.address }));
    const committed = await account.send(signed, onSent).catch(async (error: unknown) => {
      if (!FUTURE_HEADER.test(toErrorRecord(error).message)) throw error;
      await this.wake();
      return account.send(signed, onSent);
    });
    return createdIds(committed?.events ?? []);
  }

  async createdBy(hash: string): Promise<CreatedIds | null> {
    const [committed] = await this.rpc.search({ 'tx.hash': hash });
    return committed === undefined ? null : createdIds(committed.events);
  }

  async funds(): Promise<Funds> {
    const { address, gasPrice } = await this.account();
    const { denom } = parseGasPrice(gasPrice);
    const { balance } = await this.#grpc(
      'cosmos.bank.v1beta1.Query/Balance',
      sdk.QueryBalanceRequestSchema,
      { address, denom },
      sdk.QueryBalanceResponseSchema,
    );
    const amount = balance?.amount || '0';
    if (!/^\d{1,78}$/.test(amount)) throw invalidResponse('the balance is not a number');
    const { max_gas, min_balance = feeFor(RESERVE_TRANSACTIONS * BigInt(max_gas), gasPrice) } = this.config;
    return {
      address,
      denom,
      balance: BigInt(amount),
      fee: feeFor(USUAL_GAS, gasPrice),
      minBalance: BigInt(min_balance),
    };
  }

  failOver(): void {
    this.rpc.failOver();
  }

  close(): Promise<void> {
    return this.rpc.close();
  }

  /** Calls a gRPC method that takes no arguments. */
  query<Response extends DescMessage>(method: string, schema: Response): Promise<MessageShape<Response>> {
    return this.#grpc(method, EmptySchema, {}, schema);
  }

  /** Calls a gRPC method of the application through `abci_query`. */
  async #grpc<Request extends DescMessage, Response extends DescMessage>(
    method: string,
    requestSchema: Request,
    request: MessageInitShape<Request>,
    responseSchema: Response,
  ): Promise<MessageShape<Response>> {
    const { value } = await this.rpc.read(`/${method}`, toBinary(requestSchema, create(requestSchema, request)));
    return decodeResponse(responseSchema, value);
  }
}

function pageRequest(cursor: string | null, limit: number): MessageInitShape<typeof sdk.PageRequestSchema> {
  return { key: fromHex(cursor ?? ''), limit: BigInt(limit) };
}

function nextCursor(page: sdk.PageResponse | undefined): string | null {
  return page === undefined || page.nextKey.length === 0 ? null : toHex(page.nextKey);
}
