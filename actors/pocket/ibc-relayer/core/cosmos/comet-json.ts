/** Schemas that turn the results of CometBFT's JSON-RPC (0.37 and later) into protobuf values. */
import { create } from '@bufbuild/protobuf';
import { base64 } from '@scure/base';
import * as z from 'zod';
import { BlockIDFlag, SignedHeaderSchema, ValidatorSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { type ProtoTime, toNs } from '#chain/ibc/tendermint/time.ts';
import type { CommittedHeader, Head } from '../chain.ts';
import { hexBytes, parsedWith, uint64 } from '../untrusted.ts';

const MAX_INT32 = 2 ** 31 - 1;
const RFC_3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?Z$/;

/** Keeps the nanoseconds, which are signed and which a Date would lose. */
function parseTime(text: string): ProtoTime {
  const [, whole, fraction = ''] = RFC_3339.exec(text)!;
  return { seconds: BigInt(Date.parse(`${whole}Z`) / 1_000), nanos: Number(fraction.padEnd(9, '0')) };
}

const int64 = uint64.refine((value) => value < 2n ** 63n);
const int32 = z.int().min(0).max(MAX_INT32);
const time = parsedWith(parseTime);
/** Go writes empty bytes as null. */
const base64Bytes = parsedWith((text): Uint8Array => base64.decode(text))
  .nullish()
  .transform((bytes) => bytes ?? new Uint8Array());

const blockId = z
  .object({ hash: hexBytes, parts: z.object({ total: int32, hash: hexBytes }) })
  .transform(({ hash, parts }) => ({ hash, partSetHeader: parts }));

const header = z
  .object({
    version: z.object({ block: uint64, app: uint64.default(0n) }),
    chain_id: z.string().min(1).max(50),
    height: int64,
    time,
    last_block_id: blockId,
    last_commit_hash: hexBytes,
    data_hash: hexBytes,
    validators_hash: hexBytes,
    next_validators_hash: hexBytes,
    consensus_hash: hexBytes,
    app_hash: hexBytes,
    last_results_hash: hexBytes,
    evidence_hash: hexBytes,
    proposer_address: hexBytes,
  })
  .transform((json) => ({
    version: json.version,
    chainId: json.chain_id,
    height: json.height,
    time: json.time,
    lastBlockId: json.last_block_id,
    lastCommitHash: json.last_commit_hash,
    dataHash: json.data_hash,
    validatorsHash: json.validators_hash,
    nextValidatorsHash: json.next_validators_hash,
    consensusHash: json.consensus_hash,
    appHash: json.app_hash,
    lastResultsHash: json.last_results_hash,
    evidenceHash: json.evidence_hash,
    proposerAddress: json.proposer_address,
  }));

const vote = z
  .object({
    block_id_flag: z.literal([
      BlockIDFlag.BLOCK_ID_FLAG_ABSENT,
      BlockIDFlag.BLOCK_ID_FLAG_COMMIT,
      BlockIDFlag.BLOCK_ID_FLAG_NIL,
    ]),
    validator_address: hexBytes,
    timestamp: time,
    signature: base64Bytes,
  })
  .transform(({ block_id_flag, validator_address, ...rest }) => ({
    blockIdFlag: block_id_flag,
    validatorAddress: validator_address,
    ...rest,
  }));

const commit = z
  .object({ height: int64, round: int32, block_id: blockId, signatures: z.array(vote) })
  .transform(({ block_id, ...rest }) => ({ blockId: block_id, ...rest }));

export const commitResult = z
  .object({ signed_header: z.object({ header, commit }) })
  .transform(({ signed_header }) => create(SignedHeaderSchema, signed_header) as CommittedHeader);

export interface NodeStatus extends Head {
  /** Of CometBFT. Empty if a proxy hides it. */
  readonly version: string;
  readonly isCatchingUp: boolean;
}

export const statusResult = z
  .object({
    node_info: z.object({ network: z.string().min(1).max(50), version: z.string().max(100).catch('') }),
    sync_info: z.object({
      latest_block_height: int64,
      latest_block_time: time,
      earliest_block_height: int64.catch(0n),
      catching_up: z.boolean().catch(false),
    }),
  })
  .transform(
    ({ node_info, sync_info }): NodeStatus => ({
      chainId: node_info.network,
      height: sync_info.latest_block_height,
      timeNs: toNs(sync_info.latest_block_time),
      earliestHeight: sync_info.earliest_block_height,
      version: node_info.version,
      isCatchingUp: sync_info.catching_up,
    }),
  );

export const ED25519_KEY = 'tendermint/PubKeyEd25519';

const validator = z
  .object({
    address: hexBytes,
    pub_key: z.object({ type: z.literal(ED25519_KEY), value: base64Bytes }),
    voting_power: int64,
  })
  .transform(({ address, pub_key, voting_power }) =>
    create(ValidatorSchema, { address, pubKey: { ed25519: pub_key.value }, votingPower: voting_power }),
  );

export const validatorsResult = z.object({ validators: z.array(validator).min(1), total: int64 });

export const abciQueryResult = z
  .object({
    response: z.object({
      code: z.int(),
      log: z.string().default(''),
      height: int64.default(0n),
      value: base64Bytes,
      proofOps: z.object({ ops: z.array(z.object({ data: base64Bytes })) }).nullish(),
    }),
  })
  .transform(({ response: { proofOps, ...rest } }) => ({ ...rest, proofs: proofOps?.ops.map((op) => op.data) ?? [] }));
export type AbciResponse = z.infer<typeof abciQueryResult>;

const outcome = { code: z.int(), codespace: z.string().default(''), log: z.string().default('') };

export const broadcastResult = z.object(outcome);

const event = z
  .object({ type: z.string(), attributes: z.array(z.object({ key: z.string(), value: z.string().nullish() })) })
  .transform(({ type, attributes }) => ({
    type,
    attributes: Object.fromEntries(attributes.map(({ key, value }) => [key, value ?? ''])),
  }));
export type CometEvent = z.infer<typeof event>;

const indexedTransaction = z
  .object({
    tx: base64Bytes,
    height: int64.default(0n),
    tx_result: z.object({ ...outcome, events: z.array(event).nullish() }),
  })
  .transform(({ tx, height, tx_result: { events, ...result } }) => ({
    bytes: tx,
    height,
    ...result,
    events: events ?? [],
  }));
export type IndexedTransaction = z.infer<typeof indexedTransaction>;

export const txSearchResult = z.object({ txs: z.array(indexedTransaction) }).transform(({ txs }) => txs);
