import { randomBytes } from 'node:crypto';
import { toBinary } from '@bufbuild/protobuf';
import { type Caller, convertAnswer, NodeApi, PINNED } from '#actors/pocket/relay/chain/node-api.ts';
import { type SignedSubmission, Submitter } from '#actors/pocket/relay/chain/submitter.ts';
import type { CallOptions } from '#api/client/connection.ts';
import { commitWaitMs, durationMs, type NetworkTiming, timingOf, withinWindow } from '#api/client/lifetime.ts';
import { printable } from '#api/client/node-error.ts';
import { followCursor } from '#api/client/paging.ts';
import { type Block, getBlock, listBlocks } from '#api/routes/blocks.ts';
import { getCheckpoint, getCheckpointValidators, submitEvidence } from '#api/routes/checkpoints.ts';
import { getParam } from '#api/routes/governance/governance.ts';
import { listIbcEntries, proveIbcKeys } from '#api/routes/ibc.ts';
import { getGenesis, getHealth } from '#api/routes/node.ts';
import type { RequestOf, ResponseOf, ResponseSchema, Route } from '#api/routes/route.ts';
import { type CommittedTx, getTx } from '#api/routes/transactions/transactions.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { min } from '#chain/encoding/bigint.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { type Packet, PacketSchema } from '#chain/gen/ibc/channel_pb.ts';
import { SignedHeaderSchema, type ValidatorSet, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { type Header as ClientUpdate, ConsensusStateSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import type { IbcTree } from '#chain/ibc/entries.ts';
import { PROOF_SPECS } from '#chain/ibc/ics23/specs.ts';
import { type IbcMessage, packIbcMessage } from '#chain/ibc/messages.ts';
import { ACK_ERRORS, encodeAck, NATIVE_DENOM } from '#chain/ibc/packet.ts';
import {
  clientStateKey,
  commitmentKey,
  consensusStateKey,
  consensusStatePrefix,
  packetKey,
  receiptKey,
  substituteKey,
  TRANSFER_PORT,
} from '#chain/ibc/paths.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { MAX_IBC_MESSAGES } from '#chain/transactions/rows/ibc.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import { CodedError, hasCode, orNull, toErrorRecord } from '#runtime/errors.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { ID_FORMATS, type PotorooChainConfig } from '../config.ts';
import type {
  Chain,
  Commitment,
  CommittedHeader,
  CreatedIds,
  Funds,
  Head,
  Page,
  Proofs,
  StoredState,
} from '../core/chain.ts';
import { reduceToEvidence } from '../core/evidence.ts';
import { type Entry, lastNumber, toCommittedHeader, toCreatedIds, toEntry } from '../core/potoroo-responses.ts';
import { ignoreOutage } from '../core/repeats.ts';
import { MAY_BE_TOO_LARGE } from '../core/transactions.ts';
import { decodeResponse, decodeStored, invalidResponse, uint64, updatesIn } from '../core/untrusted.ts';
import { Endpoints, type Warn } from './endpoints.ts';
import { poll } from './poll.ts';
import { requireHeight, SeenHeight } from './seen-height.ts';

/** A transaction's signature, key, nonce and network ID. */
const ENVELOPE_BYTES = 512;
/** About half a minute, and never less than a few seconds. A repeat after that is harmless. */
const VALID_BLOCKS = 60;
const SHORTEST_LIFETIME_MS = 3_000;
const COMMIT_TIMEOUT_MS = 120_000;
/** A transaction that is still missing is sent again, in case the endpoint has lost it. */
const RESEND_MS = 2_000;
/** By default, a balance is low if it pays for fewer full transactions. */
const RESERVE_TRANSACTIONS = 10n;
/** A substitute can be recovered in turn. */
const MAX_SUBSTITUTES = 16;
/** A genesis file with a million accounts, or a full block in hex. */
const LARGE_RESPONSE_BYTES = 256 * 2 ** 20;
const ACKNOWLEDGEMENTS = [null, ...ACK_ERRORS].map(encodeAck);

type StatePage = ResponseOf<typeof listIbcEntries>;

function lifetimeOn(timing: NetworkTiming): bigint {
  const blocks = Math.max(VALID_BLOCKS, Math.ceil(SHORTEST_LIFETIME_MS / durationMs(1, timing)));
  return BigInt(withinWindow(blocks, timing));
}

/** Refuses a response from below the seen height. Endpoints handles other failures, as it does for a Cosmos chain. */
class EndpointApi extends NodeApi {
  readonly #seen: SeenHeight;

  constructor(url: string, seen: SeenHeight) {
    super({ url, address_file: '' });
    this.#seen = seen;
  }

  override async requestJson<T>(path: string, body: unknown, schema: ResponseSchema<T>, given?: CallOptions) {
    const options = { ...given, requiredHeight: this.#seen.height };
    try {
      return await super.requestJson(path, body, schema, { ...options, retries: 0 });
    } catch (error) {
      if (!hasCode(error, 'NODE_BEHIND')) throw error;
      // These tries open new connections, which a TCP balancer may give to another node.
      return super.requestJson(path, body, schema, { ...options, retries: 1 });
    }
  }
}

/** A Potoroo network, through a node's HTTP API. */
export class PotorooChain implements Chain {
  readonly name: string;
  readonly proofSpecs = PROOF_SPECS.potoroo;
  readonly limits = { maxMessages: MAX_IBC_MESSAGES, maxBytes: MAX_IBC_TRANSACTION_BYTES - ENVELOPE_BYTES };
  readonly api: Caller;
  readonly #endpoints: Endpoints<NodeApi>;
  readonly #submitter: Submitter;
  readonly #seed: () => Promise<Uint8Array>;
  readonly #minBalance: PotorooChainConfig['min_balance'];
  /** A checkpoint is complete only some time after its block. */
  readonly #seen = { state: new SeenHeight(), header: new SeenHeight() };
  /** Jobs that find the chain idle at the same time share one transaction. */
  #waking: Promise<unknown> | undefined;

  constructor(
    name: string,
    url: string,
    seed: () => Promise<Uint8Array>,
    { fallback_urls = [], min_balance }: Partial<PotorooChainConfig> = {},
    warn?: Warn,
  ) {
    this.name = name;
    this.#endpoints = new Endpoints([url, ...fallback_urls], (url) => new EndpointApi(url, this.#seen.state), warn);
    this.api = { call: (route, ...rest) => this.#endpoints.call((api) => api.call(route, ...rest)) };
    this.#submitter = new Submitter(this.api);
    this.#seed = seed;
    this.#minBalance = min_balance;
  }

  async head(): Promise<Head> {
    const chainId = await this.#submitter.networkId();
    const seen = this.#seen.state.height;
    const head = await this.#endpoints.head(async (api) => {
      const { height, block_time, network_id = chainId } = await api.call(getHealth);
      const timeNs = convertAnswer('health', () => BigInt(Date.parse(block_time)) * NS_PER_MS);
      // A node caches its health briefly. On an idle chain, the block before the latest can be hours old.
      const tip = height < seen ? await readTip(api) : { height: BigInt(height), timeNs };
      requireHeight(tip.height, seen);
      return { chainId: printable(network_id), ...tip };
    });
    this.#seen.state.record(head.height);
    return head;
  }

  nowNs(): bigint {
    return BigInt(Date.now()) * NS_PER_MS;
  }

  /** Unstaking is counted in blocks, so this assumes the shortest block interval. */
  async unbondingPeriodNs(): Promise<bigint> {
    const blocks = await this.#integerParam('validator_unstaking_blocks');
    const { busy, empty } = await this.intervalsMs();
    return blocks * min(busy, empty) * NS_PER_MS;
  }

  /** The time between blocks, with transactions and without. */
  intervalsMs(): Promise<{ busy: bigint; empty: bigint }> {
    // With the defaults of the genesis format.
    const convert = ({ block_interval_ms = 500, empty_block_interval_ms = 1_000 }: Record<string, unknown>) => ({
      busy: uint64.parse(String(block_interval_ms)),
      empty: uint64.parse(String(empty_block_interval_ms)),
    });
    return this.#call(getGenesis, undefined, convert, { maxBytes: LARGE_RESPONSE_BYTES });
  }

  async latestHeader(): Promise<CommittedHeader> {
    return (await this.#callLatest(getCheckpoint, {}, (found) => ({ signedHeader: toCommittedHeader(found) })))
      .signedHeader;
  }

  header(height: bigint): Promise<CommittedHeader | null> {
    return orNull(this.#call(getCheckpoint, { height }, toCommittedHeader), 'CHECKPOINT_NOT_FOUND');
  }

  /** Of old checkpoints, a node keeps only those that change the validator set. */
  async headerBetween(low: bigint, high: bigint): Promise<CommittedHeader | null> {
    const middle = (low + high) / 2n;
    const recent = await this.header(middle);
    if (recent !== null) return recent;
    const setAt = async (height: bigint): Promise<string> => toHex(await this.#validatorSet(height));
    let [before, after] = [low + 1n, (await setAt(middle)) === (await setAt(low + 1n)) ? high : middle];
    const newSet = await setAt(after);
    while (after - before > 1n) {
      const probe = (before + after) / 2n;
      if ((await setAt(probe)) === newSet) after = probe;
      else before = probe;
    }
    return this.header(before);
  }

  async validators(height: bigint): Promise<ValidatorSet> {
    return decodeResponse(ValidatorSetSchema, await this.#validatorSet(height));
  }

  #validatorSet(height: bigint): Promise<Uint8Array> {
    return this.#call(getCheckpointValidators, { height }, ({ validator_set }) => fromHex(validator_set));
  }

  async read(key: string): Promise<Uint8Array | null> {
    return (await this.#entries('ibc', [key]))[0]?.value ?? null;
  }

  prove(keys: readonly string[]): Promise<Proofs> {
    return this.#callLatest(proveIbcKeys, { keys: [...keys] }, ({ checkpoint, proofs }) => ({
      signedHeader: toCommittedHeader(checkpoint),
      values: proofs.map(({ value, proof }) => ({
        value: value === null ? null : fromHex(value),
        proof: fromHex(proof),
      })),
    }));
  }

  async clientInUse(clientId: string): Promise<string> {
    let id = clientId;
    for (let i = 0; i < MAX_SUBSTITUTES && ID_FORMATS.client.test(id); i++) {
      const substitute = await this.read(substituteKey(id));
      if (substitute === null) return id;
      id = new TextDecoder().decode(substitute);
    }
    throw invalidResponse(`the substitutes of ${clientId} do not lead to a client`);
  }

  async consensusStates(
    clientId: string,
    revision: bigint,
    cursor: string | null,
    limit: number,
  ): Promise<Page<StoredState>> {
    const { items, next } = await this.#list(consensusStatePrefix(clientId, revision), cursor, limit);
    const toState = ({ key, value }: Entry) => ({
      height: lastNumber(key),
      state: decodeStored(ConsensusStateSchema, value),
    });
    return { items: items.map(toState), next };
  }

  async commitments(channelId: string, cursor: string | null, limit: number): Promise<Page<Commitment>> {
    const prefix = commitmentKey({ portId: TRANSFER_PORT, channelId }, 0n).slice(0, -1);
    const { items, next } = await this.#list(prefix, cursor, limit);
    return { items: items.map(({ key, value }) => ({ sequence: lastNumber(key), hash: value })), next };
  }

  async packets(channel: string, sequences: readonly bigint[], found: Packet[] = []): Promise<Packet[]> {
    const keys = sequences.map((sequence) => packetKey(channel, sequence));
    for (const { value } of await this.#entries('token', keys)) found.push(decodeResponse(PacketSchema, value));
    return found;
  }

  async received(channelId: string, sequences: readonly bigint[]): Promise<Set<bigint>> {
    const keys = sequences.map((sequence) => receiptKey({ portId: TRANSFER_PORT, channelId }, sequence));
    return new Set((await this.#entries('ibc', keys)).map(({ key }) => lastNumber(key)));
  }

  async acknowledgements(): Promise<readonly Uint8Array[]> {
    return ACKNOWLEDGEMENTS;
  }

  /** Each entry of the state names the block that wrote it. */
  async suspectUpdates(clientId: string, height?: IbcHeight): Promise<ClientUpdate[]> {
    const key = height === undefined ? clientStateKey(clientId) : consensusStateKey(clientId, height);
    const [entry] = await this.#entries('ibc', [key]);
    if (entry === undefined) return [];
    const options = { ...PINNED, maxBytes: LARGE_RESPONSE_BYTES };
    const toTransactions = ({ block }: Block): Uint8Array[] => block.transactions.map(fromHex);
    const answer = this.#call(getBlock, { height: entry.height }, toTransactions, options);
    const transactions = (await orNull(answer, 'HEIGHT_PRUNED')) ?? [];
    return transactions.flatMap((bytes) => {
      const { message } = decodeTransaction(bytes);
      return message.type === 'utility.MessageIbc' ? updatesIn(message.messages.map(packIbcMessage), clientId) : [];
    });
  }

  async submit(messages: readonly IbcMessage[], onSent?: (hash: string) => void): Promise<CreatedIds> {
    return this.#send((signer) => ({ type: 'utility.MessageIbc', messages: [...messages], signer }), onSent);
  }

  async wake(): Promise<void> {
    const toSelf = (from: Uint8Array): Message => ({ type: 'utility.MessageSend', from, to: from, amount: 1n });
    this.#waking ??= this.#send(toSelf).finally(() => (this.#waking = undefined));
    await this.#waking;
  }

  async #send(messageFrom: (signer: Uint8Array) => Message, onSent?: (hash: string) => void): Promise<CreatedIds> {
    const seed = await this.#seed();
    const message = messageFrom(addressOf(publicKeyOf(seed)));
    const timing = timingOf(await this.api.call(getHealth));
    const lastHeight = (await this.head()).height + lifetimeOn(timing);
    const signed = await this.#submitter
      .sign(message, randomBytes(12).toString('hex'), lastHeight, seed)
      .catch((error: unknown) => {
        const isMalformed = error instanceof CodedError && error.code.startsWith('TX_');
        throw isMalformed
          ? new CodedError('IBC_TX_FAILED', `${error.code}: ${error.message}`, MAY_BE_TOO_LARGE)
          : error;
      });
    const hash = toHex(signed.hash);
    const refusal = await this.#submitter.submit(signed.bytes).catch((error: unknown) => {
      const { message, data } = toErrorRecord(error);
      if (data.status === 413) throw new CodedError('IBC_TX_FAILED', message, MAY_BE_TOO_LARGE);
      // The node may have taken the transaction although its response was lost.
      return ignoreOutage(error) ?? null;
    });
    if (refusal !== null) {
      // A smaller transaction also has a smaller fee.
      const problem = `The node rejected the transaction: ${printable(refusal.message)}`;
      throw new CodedError('IBC_TX_REJECTED', problem, MAY_BE_TOO_LARGE);
    }
    onSent?.(hash);

    const committed = await this.#confirm(signed, lastHeight, timing);
    if (!committed) {
      const data = committed === null ? MAY_BE_TOO_LARGE : {};
      throw new CodedError('IBC_TX_UNCONFIRMED', `Transaction ${hash} was not committed.`, data);
    }
    if (committed.result_code === 0) return toCreatedIds(committed);
    throw new CodedError('IBC_TX_FAILED', `Transaction ${hash} failed: ${printable(committed.error)}`);
  }

  /** Null if the transaction has expired, and undefined if the wait times out. */
  #confirm(
    { bytes, hash }: SignedSubmission,
    lastHeight: bigint,
    timing: NetworkTiming,
  ): Promise<CommittedTx | null | undefined> {
    let resendAtMs = performance.now() + RESEND_MS;
    const check = async (): Promise<CommittedTx | null | undefined> => {
      const found = await this.#receipt(toHex(hash));
      if (found !== null) return found;
      // The height only tells when to ask for a full search: it may come from another node than the missing receipt.
      if ((await this.head()).height >= lastHeight) {
        const height = await this.#submitter.heightOf(hash, lastHeight);
        return height === null
          ? null
          : this.#receipt(toHex(hash), { isBehind: (result) => hasCode(result, 'TX_NOT_FOUND') });
      }
      if (performance.now() < resendAtMs) return undefined;
      resendAtMs = performance.now() + RESEND_MS;
      await this.#submitter.submit(bytes);
      return undefined;
    };
    return poll(() => check().catch(ignoreOutage), commitWaitMs(COMMIT_TIMEOUT_MS, timing), this.#endpoints.signal);
  }

  async #receipt(hash: string, options?: CallOptions): Promise<CommittedTx | null> {
    const receipt = await orNull(this.api.call(getTx, { hash }, options), 'TX_NOT_FOUND');
    if (receipt !== null) this.#seen.state.record(BigInt(receipt.height));
    return receipt;
  }

  async createdBy(hash: string): Promise<CreatedIds | null> {
    const receipt = await this.#receipt(hash);
    return receipt && toCreatedIds(receipt);
  }

  async funds(): Promise<Funds> {
    const address = toHex(addressOf(publicKeyOf(await this.#seed())));
    const perMessage = await this.#integerParam('message_ibc_fee');
    const minBalance = BigInt(this.#minBalance ?? RESERVE_TRANSACTIONS * BigInt(MAX_IBC_MESSAGES) * perMessage);
    const balance = await this.#submitter.balance(address);
    return { address, denom: NATIVE_DENOM, balance, fee: 2n * perMessage, minBalance };
  }

  failOver(): void {
    for (const seen of Object.values(this.#seen)) seen.forget();
    this.#endpoints.failOver();
  }

  async submitEvidence(update: ClientUpdate): Promise<number> {
    const evidence = reduceToEvidence(update);
    if (evidence === null) return 0;
    const request = { signed_header: toHex(toBinary(SignedHeaderSchema, evidence)) };
    const response = await orNull(this.api.call(submitEvidence, request), 'INVALID_REQUEST');
    return response?.results.filter(({ code }) => code === 0).length ?? 0;
  }

  close(): Promise<void> {
    return this.#endpoints.close();
  }

  /** A response that `convert` rejects counts as a failure of its endpoint. */
  #call<R extends Route, T>(
    route: R,
    request: RequestOf<R>,
    convert: (response: ResponseOf<R>) => T,
    options?: CallOptions,
  ): Promise<T> {
    return this.#endpoints.call(async (api) => {
      const response = await api.call<Route>(route, request as never, options);
      return convertAnswer(route.path, () => convert(response));
    });
  }

  /** As `#call`, for a response with the latest checkpoint. A client may already have any that was seen before. */
  #callLatest<R extends Route, T extends Pick<Proofs, 'signedHeader'>>(
    route: R,
    request: RequestOf<R>,
    convert: (response: ResponseOf<R>) => T,
  ): Promise<T> {
    const lowest = this.#seen.header.height;
    return this.#endpoints.call(async (api) => {
      const response = await api.call<Route>(route, request as never);
      const result = convertAnswer(route.path, () => convert(response));
      const { height } = result.signedHeader.header;
      requireHeight(height, lowest);
      for (const seen of Object.values(this.#seen)) seen.record(height);
      return result;
    });
  }

  #integerParam(name: string): Promise<bigint> {
    return this.#call(getParam, { param_name: name }, ({ parameter_value }) => uint64.parse(parameter_value));
  }

  #list(prefix: string, cursor: string | null, limit: number): Promise<Page<Entry>> {
    const toPage = (page: StatePage) => ({ items: this.#entriesOn(page, limit), next: page.next_cursor ?? null });
    return this.#call(listIbcEntries, { prefix, cursor: cursor ?? undefined, limit }, toPage, this.#atLeastSeen());
  }

  /** The entries that exist. */
  async #entries(tree: IbcTree, keys: readonly string[]): Promise<Entry[]> {
    if (keys.length === 0) return [];
    const request = { tree, keys: [...keys], limit: keys.length };
    const entriesOf = (page: StatePage): Entry[] => convertAnswer('state', () => this.#entriesOn(page, keys.length));
    return this.#endpoints.call(async (api) => {
      const entries: Entry[] = [];
      for await (const entry of followCursor(api, listIbcEntries, request, entriesOf, this.#atLeastSeen())) {
        if (entries.push(entry) === keys.length) break;
      }
      return entries;
    });
  }

  #entriesOn({ height, entries, next_cursor }: StatePage, limit: number): Entry[] {
    if (entries.length === 0 && next_cursor !== undefined) throw invalidResponse('an empty page has a cursor');
    this.#seen.state.record(BigInt(height));
    return entries.slice(0, limit).map(toEntry);
  }

  /** It reads the page's height, because a proxy may drop the headers. */
  #atLeastSeen(): CallOptions {
    const { height } = this.#seen.state;
    return { isBehind: (result) => (result as StatePage).height < height };
  }
}

async function readTip(api: NodeApi): Promise<Pick<Head, 'height' | 'timeNs'>> {
  const [block] = (await api.call(listBlocks, { per_page: 1, sort: 'desc' })).blocks;
  if (block === undefined) throw invalidResponse('the chain has no block');
  return { height: BigInt(block.height), timeNs: BigInt(block.timestamp_ms) * NS_PER_MS };
}
