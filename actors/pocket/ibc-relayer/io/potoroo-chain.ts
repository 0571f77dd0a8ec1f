import { randomBytes } from 'node:crypto';
import { toBinary } from '@bufbuild/protobuf';
import type * as z from 'zod';
import { CodedError, orNull, toErrorRecord } from '../../../../runtime/errors.ts';
import { publicKeyOf } from '../../../../wasm/ed25519/ed25519.ts';
import { addressOf } from '../../chain/encoding/address.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '../../chain/encoding/sizes.ts';
import { type Packet, PacketSchema } from '../../chain/gen/ibc/channel_pb.ts';
import { SignedHeaderSchema, type ValidatorSet, ValidatorSetSchema } from '../../chain/gen/ibc/cometbft_pb.ts';
import { type Header as ClientUpdate, ConsensusStateSchema } from '../../chain/gen/ibc/tendermint_pb.ts';
import type { IbcTree } from '../../chain/ibc/entries.ts';
import { PROOF_SPECS } from '../../chain/ibc/ics23/specs.ts';
import { type IbcMessage, packIbcMessage } from '../../chain/ibc/messages.ts';
import { ACK_ERRORS, encodeAck, NATIVE_DENOM } from '../../chain/ibc/packet.ts';
import {
  clientStateKey,
  commitmentKey,
  consensusStateKey,
  consensusStatePrefix,
  packetKey,
  receiptKey,
  substituteKey,
  TRANSFER_PORT,
} from '../../chain/ibc/paths.ts';
import type { IbcHeight } from '../../chain/ibc/tendermint/height.ts';
import { NS_PER_MS } from '../../chain/ibc/tendermint/time.ts';
import { MAX_IBC_MESSAGES } from '../../chain/transactions/ibc-messages.ts';
import { decodeTransaction } from '../../chain/transactions/transaction.ts';
import { NodeApi } from '../../node-api/node-api.ts';
import { Submitter } from '../../node-api/submitter.ts';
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
import * as json from '../core/potoroo-json.ts';
import { MAX_READMISSIONS, MAY_BE_TOO_LARGE } from '../core/transactions.ts';
import { decodeResponse, decodeStored, invalidResponse, quote, updatesIn } from '../core/untrusted.ts';
import { Endpoints, ignoreOutage, type Warn } from './endpoints.ts';
import { poll } from './poll.ts';

/** A transaction's signature, key, nonce and network ID. */
const ENVELOPE_BYTES = 512;
/** About half a minute. A repeat after that is harmless. */
const VALID_BLOCKS = 60n;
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

type Receipt = z.infer<typeof json.receipt>;

/** A Potoroo network, through a node's HTTP API. */
export class PotorooChain implements Chain {
  readonly name: string;
  readonly proofSpecs = PROOF_SPECS.potoroo;
  readonly limits = { maxMessages: MAX_IBC_MESSAGES, maxBytes: MAX_IBC_TRANSACTION_BYTES - ENVELOPE_BYTES };
  readonly api: Pick<NodeApi, 'ask'>;
  readonly #endpoints: Endpoints<NodeApi>;
  readonly #submitter: Submitter;
  readonly #seed: () => Promise<Uint8Array>;
  readonly #minBalance: PotorooChainConfig['min_balance'];

  constructor(
    name: string,
    url: string,
    seed: () => Promise<Uint8Array>,
    { fallback_urls = [], min_balance }: Partial<PotorooChainConfig> = {},
    warn?: Warn,
  ) {
    this.name = name;
    this.#endpoints = new Endpoints([url, ...fallback_urls], (url) => new NodeApi({ url, address_file: '' }), warn);
    this.api = { ask: (...request) => this.#endpoints.call((api) => api.ask(...request)) };
    this.#submitter = new Submitter(this.api);
    this.#seed = seed;
    this.#minBalance = min_balance;
  }

  async head(): Promise<Head> {
    const chainId = await this.#submitter.networkId();
    return this.#endpoints.head(async (api) => {
      const { height, block_time, network_id = chainId } = await api.ask('/v1/health', null, json.health);
      return { chainId: network_id, height, timeNs: BigInt(block_time) * NS_PER_MS };
    });
  }

  /** Unstaking is counted in blocks, so this assumes the shortest block interval. */
  async unbondingPeriodNs(): Promise<bigint> {
    const blocks = await this.api.ask(
      '/v1/query/param',
      { param_name: 'validator_unstaking_blocks' },
      json.integerParam,
    );
    const intervalMs = await this.api.ask('/v1/genesis', null, json.shortestBlockIntervalMs, LARGE_RESPONSE_BYTES);
    return blocks * BigInt(intervalMs) * NS_PER_MS;
  }

  latestHeader(): Promise<CommittedHeader> {
    return this.api.ask('/v1/ibc/checkpoint', {}, json.checkpoint);
  }

  header(height: bigint): Promise<CommittedHeader | null> {
    const answer = this.api.ask('/v1/ibc/checkpoint', { height: Number(height) }, json.checkpoint);
    return orNull(answer, 'CHECKPOINT_NOT_FOUND');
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
    return this.api.ask('/v1/ibc/validators', { height: Number(height) }, json.validatorSet);
  }

  async read(key: string): Promise<Uint8Array | null> {
    return (await this.#entries('ibc', [key]))[0]?.value ?? null;
  }

  prove(keys: readonly string[]): Promise<Proofs> {
    return this.api.ask('/v1/ibc/proofs', { keys }, json.proofs);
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
    const toState = ({ key, value }: json.Entry) => ({
      height: json.lastNumber(key),
      state: decodeStored(ConsensusStateSchema, value),
    });
    return { items: items.map(toState), next };
  }

  async commitments(channelId: string, cursor: string | null, limit: number): Promise<Page<Commitment>> {
    const prefix = commitmentKey({ portId: TRANSFER_PORT, channelId }, 0n).slice(0, -1);
    const { items, next } = await this.#list(prefix, cursor, limit);
    return { items: items.map(({ key, value }) => ({ sequence: json.lastNumber(key), hash: value })), next };
  }

  async packets(channel: string, sequences: readonly bigint[], found: Packet[] = []): Promise<Packet[]> {
    const keys = sequences.map((sequence) => packetKey(channel, sequence));
    for (const { value } of await this.#entries('token', keys)) found.push(decodeResponse(PacketSchema, value));
    return found;
  }

  async received(channelId: string, sequences: readonly bigint[]): Promise<Set<bigint>> {
    const keys = sequences.map((sequence) => receiptKey({ portId: TRANSFER_PORT, channelId }, sequence));
    return new Set((await this.#entries('ibc', keys)).map(({ key }) => json.lastNumber(key)));
  }

  async acknowledgements(): Promise<readonly Uint8Array[]> {
    return ACKNOWLEDGEMENTS;
  }

  /** Each entry of the state names the block that wrote it. */
  async suspectUpdates(clientId: string, height?: IbcHeight): Promise<ClientUpdate[]> {
    const key = height === undefined ? clientStateKey(clientId) : consensusStateKey(clientId, height);
    const [entry] = await this.#entries('ibc', [key]);
    if (entry === undefined) return [];
    const answer = this.api.ask(
      '/v1/query/block',
      { height: entry.height },
      json.blockTransactions,
      LARGE_RESPONSE_BYTES,
    );
    const transactions = (await orNull(answer, 'HEIGHT_PRUNED', 'BLOCK_NOT_FOUND')) ?? [];
    return transactions.flatMap((bytes) => {
      const { message } = decodeTransaction(bytes);
      return message.type === 'utility.MessageIbc' ? updatesIn(message.messages.map(packIbcMessage), clientId) : [];
    });
  }

  async submit(messages: readonly IbcMessage[], onSent?: (hash: string) => void): Promise<CreatedIds> {
    const seed = await this.#seed();
    const message = {
      type: 'utility.MessageIbc' as const,
      messages: [...messages],
      signer: addressOf(publicKeyOf(seed)),
    };
    const lastHeight = (await this.head()).height + VALID_BLOCKS;
    const { bytes, hash } = await this.#submitter
      .sign(message, randomBytes(12).toString('hex'), lastHeight, seed)
      .catch((error: unknown) => {
        const isMalformed = error instanceof CodedError && error.code.startsWith('TX_');
        throw isMalformed
          ? new CodedError('IBC_TX_FAILED', `${error.code}: ${error.message}`, MAY_BE_TOO_LARGE)
          : error;
      });
    const refusal = await this.#submitter.submit(bytes).catch((error: unknown) => {
      const { code, message, data } = toErrorRecord(error);
      if (data.status === 413) throw new CodedError('IBC_TX_FAILED', message, MAY_BE_TOO_LARGE);
      // The node may have taken the transaction before the connection broke.
      if (code !== 'HTTP_BROKEN' && code !== 'HTTP_TIMEOUT') throw error;
      return null;
    });
    if (refusal !== null) {
      // A smaller transaction also has a smaller fee.
      const problem = `The node rejected the transaction: ${quote(refusal.message)}`;
      throw new CodedError('IBC_TX_REJECTED', problem, MAY_BE_TOO_LARGE);
    }
    onSent?.(toHex(hash));

    const committed = await this.#confirm(bytes, toHex(hash), lastHeight);
    if (!committed)
      throw new CodedError(
        'IBC_TX_UNCONFIRMED',
        `Transaction ${toHex(hash)} was not committed.`,
        committed === null ? MAY_BE_TOO_LARGE : {},
      );
    if (committed.code === 0) return committed.created;
    throw new CodedError('IBC_TX_FAILED', `Transaction ${toHex(hash)} failed: ${quote(committed.error)}`);
  }

  /** Null if the transaction has expired or the node keeps losing it, and undefined if the wait times out. */
  #confirm(bytes: Uint8Array, hash: string, lastHeight: bigint): Promise<Receipt | null | undefined> {
    let readmissions = 0;
    let resendAtMs = performance.now() + RESEND_MS;
    const check = async (): Promise<Receipt | null | undefined> => {
      // The height is read first: a transaction that is missing afterwards is in no block up to that height.
      const { height } = await this.head();
      const found = await this.#receipt(hash);
      if (found !== null || height >= lastHeight) return found;
      if (performance.now() < resendAtMs) return undefined;
      resendAtMs = performance.now() + RESEND_MS;
      const request = { raw_hex_bytes: toHex(bytes) };
      if (await this.api.ask('/v1/client/broadcast_tx_sync', request, json.isNewlyAdmitted)) readmissions++;
      return readmissions < MAX_READMISSIONS ? undefined : null;
    };
    return poll(() => check().catch(ignoreOutage), COMMIT_TIMEOUT_MS, this.#endpoints.signal);
  }

  #receipt(hash: string): Promise<Receipt | null> {
    return orNull(this.api.ask('/v1/query/tx', { hash }, json.receipt), 'TX_NOT_FOUND');
  }

  async createdBy(hash: string): Promise<CreatedIds | null> {
    return (await this.#receipt(hash))?.created ?? null;
  }

  async funds(): Promise<Funds> {
    const address = toHex(addressOf(publicKeyOf(await this.#seed())));
    const perMessage = await this.api.ask('/v1/query/param', { param_name: 'message_ibc_fee' }, json.integerParam);
    const minBalance = BigInt(this.#minBalance ?? RESERVE_TRANSACTIONS * BigInt(MAX_IBC_MESSAGES) * perMessage);
    const balance = await this.#submitter.balance(address);
    return { address, denom: NATIVE_DENOM, balance, fee: 2n * perMessage, minBalance };
  }

  failOver(): void {
    this.#endpoints.failOver();
  }

  async submitEvidence(update: ClientUpdate): Promise<number> {
    const evidence = reduceToEvidence(update);
    if (evidence === null) return 0;
    const request = { signed_header: toHex(toBinary(SignedHeaderSchema, evidence)) };
    return (await orNull(this.api.ask('/v1/ibc/evidence', request, json.acceptedEvidence), 'INVALID_REQUEST')) ?? 0;
  }

  close(): Promise<void> {
    return this.#endpoints.close();
  }

  async #list(prefix: string, cursor: string | null, limit: number): Promise<Page<json.Entry>> {
    const page = await this.api.ask('/v1/ibc/state', { prefix, cursor: cursor ?? undefined, limit }, json.statePage);
    return { items: page.entries.slice(0, limit), next: page.next_cursor ?? null };
  }

  /** The entries that exist. A page ends after 1 MB, and each has at least one entry. */
  async #entries(tree: IbcTree, keys: readonly string[]): Promise<json.Entry[]> {
    const entries: json.Entry[] = [];
    let cursor: string | undefined;
    for (let pages = 0; pages < keys.length && entries.length < keys.length; pages++) {
      const page = await this.api.ask('/v1/ibc/state', { tree, keys, cursor, limit: keys.length }, json.statePage);
      entries.push(...page.entries.slice(0, keys.length));
      cursor = page.next_cursor ?? undefined;
      if (cursor === undefined) break;
    }
    return entries;
  }
}
