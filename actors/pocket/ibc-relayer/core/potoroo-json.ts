/** Schemas for the parts of a Potoroo node's responses that the relayer reads. */
import * as z from 'zod';
import { MAX_IBC_TRANSACTION_BYTES } from '../../chain/encoding/sizes.ts';
import { SignedHeaderSchema } from '../../chain/gen/ibc/cometbft_pb.ts';
import { IBC_KEY } from '../../chain/ibc/entries.ts';
import { RESULT_OK } from '../../chain/transactions/submission-codes.ts';
import { ID_FORMATS } from '../config.ts';
import type { CommittedHeader, CreatedIds, Proofs } from './chain.ts';
import { decodeResponse, hexBytes, invalidResponse, parsedWith, uint64 } from './untrusted.ts';

export const health = z.object({
  height: z.int().min(0).transform(BigInt),
  block_time: z.string().transform(Date.parse).pipe(z.int()),
  network_id: z.string().max(200).optional(),
});

export const syncState = z.object({ sync_state: z.string().catch('') }).transform(({ sync_state }) => sync_state);

export const enabledFeatures = z
  .object({ features: z.array(z.object({ name: z.string(), enabled: z.boolean() })) })
  .transform(({ features }) => features.flatMap(({ name, enabled }) => (enabled ? name : [])));

export const integerParam = z.object({ parameter_value: uint64 }).transform((param) => param.parameter_value);

const intervalMs = z.coerce.number().int().min(1);

/** With the defaults of the genesis format. */
export const shortestBlockIntervalMs = z
  .object({ block_interval_ms: intervalMs.default(500), empty_block_interval_ms: intervalMs.default(1_000) })
  .transform((genesis) => Math.min(genesis.block_interval_ms, genesis.empty_block_interval_ms));

const signedHeader = parsedWith((text) => decodeResponse(SignedHeaderSchema, hexBytes.parse(text)));

export const checkpoint = z
  .object({ signed_header: signedHeader.refine(({ header }) => header !== undefined) })
  .transform(({ signed_header }) => signed_header as CommittedHeader);

export const validatorSet = z.object({ validator_set: hexBytes }).transform(({ validator_set }) => validator_set);

export const proofs = z
  .object({ checkpoint, proofs: z.array(z.object({ value: hexBytes.nullable(), proof: hexBytes })) })
  .transform((response): Proofs => ({ signedHeader: response.checkpoint, values: response.proofs }));

const storedValue = hexBytes.refine(({ length }) => length <= MAX_IBC_TRANSACTION_BYTES);
const entry = z.object({ key: z.string().regex(IBC_KEY), value: storedValue, height: z.int() });
export type Entry = z.infer<typeof entry>;

export const statePage = z.object({ entries: z.array(entry), next_cursor: z.string().nullish() });

/** The sequence or height at the end of a key. @throws IBC_ENDPOINT_INVALID */
export function lastNumber(key: string): bigint {
  const number = uint64.safeParse(key.split(/[/-]/).at(-1));
  if (number.success) return number.data;
  throw invalidResponse(`the key ${key} does not end in a number`);
}

export const blockTransactions = z
  .object({ block: z.object({ transactions: z.array(hexBytes) }) })
  .transform(({ block }) => block.transactions);

export const receipt = z
  .object({ result_code: z.int(), error: z.string().default(''), created: z.array(z.string()).default([]) })
  .transform(({ result_code, error, created }) => {
    const find = (kind: keyof CreatedIds) => created.find((id) => ID_FORMATS[kind].test(id));
    const ids: CreatedIds = { client: find('client'), connection: find('connection'), channel: find('channel') };
    return { code: result_code, error, created: ids };
  });

export const acceptedEvidence = z
  .object({ results: z.array(z.object({ code: z.int() })) })
  .transform(({ results }) => results.filter(({ code }) => code === 0).length);

/** False for a transaction that the node already has, or refuses. */
export const isNewlyAdmitted = z.object({ code: z.int() }).transform(({ code }) => code === RESULT_OK);
