import * as z from 'zod';
import { type Genesis, MAIN_MAGIC } from '#actors/byron/chain/genesis.ts';
import { PARAMETERS, type Parameters, proposedBaseFee } from '#actors/byron/chain/parameters.ts';
import { toHex } from '#wasm/bytes.ts';
import type { Ledger, LedgerState } from './ledger.ts';
import { ledgerError } from './ledger-error.ts';
import { SignatureWindow } from './signature-window.ts';
import { parseUtxoKey, utxoKey } from './utxo.ts';

const FORMAT = 'potoroo-byron-ledger-1';

const natural = z
  .string()
  .regex(/^\d{1,20}$/)
  .transform(BigInt);
const bytes = z
  .string()
  .regex(/^(?:[0-9a-f]{2})*$/)
  .transform((text) => new Uint8Array(Buffer.from(text, 'hex')));
const hash = bytes.refine((value) => value.length === 32, 'not a 32-byte hash');
const version = z.tuple([z.int(), z.int(), z.int()]);
/** Earlier releases did not save `baseFee`. */
const parameters = z
  .object({ ...Object.fromEntries(PARAMETERS.map((name) => [name, natural])), baseFee: natural.optional() })
  .transform((values) => values as Omit<Parameters, 'baseFee'> & Partial<Parameters>);
/** `z.record` would drop an application that is named `__proto__`. */
const applications = z.custom<Record<string, number>>(
  (value) => value instanceof Object && Object.values(value).every(Number.isInteger),
);
const delegationEntry = z.object({ issuer: z.string(), delegate: z.string(), since: natural });
/** Earlier releases saved neither installers nor releases. */
const installers = z.array(z.object({ system: z.string(), hash: z.string() })).default([]);

const FILE = z.object({
  format: z.literal(FORMAT),
  genesis: hash,
  requiresMagic: z.boolean().optional(),
  tip: z.object({ hash, slot: natural, number: natural, isBoundary: z.boolean() }).optional(),
  delegation: z.object({
    active: z.array(delegationEntry),
    scheduled: z.array(delegationEntry),
    issued: z.array(z.object({ epoch: natural, issuer: z.string() })),
  }),
  updates: z.object({
    version,
    parameters,
    applications,
    releases: z.array(z.object({ name: z.string(), slot: natural, installers })).default([]),
    proposals: z.array(
      z.object({
        id: z.string(),
        slot: natural,
        protocol: z.object({ version, parameters }).optional(),
        application: z.object({ name: z.string(), version: z.int(), installers }).optional(),
        voters: z.array(z.string()),
        confirmed: natural.optional(),
        endorsers: z.array(z.string()),
      }),
    ),
    candidates: z.array(z.object({ slot: natural, version, parameters })),
  }),
  aliases: z.array(z.object({ originalId: hash, id: hash, addresses: z.array(bytes) })).default([]),
  signers: z.array(z.string()),
  outputs: z.array(z.tuple([hash, z.int().min(0).max(0xffff), bytes, natural])),
});

/** Encodes a state as JSON, with bytes in hex and amounts as strings. */
export function saveState({ genesis, state }: Pick<Ledger, 'genesis' | 'state'>): string {
  const outputs = [...state.outputs].map(([key, { address, lovelace }]) => {
    const { transaction, index } = parseUtxoKey(key);
    return [transaction, index, address, lovelace];
  });
  const network = { genesis: genesis.hash, requiresMagic: genesis.addressMagic !== undefined };
  const file = { format: FORMAT, ...network, ...state, signers: state.signers.list(), outputs };
  return JSON.stringify(file, (_, value) => {
    if (typeof value === 'bigint') return value.toString();
    return value instanceof Uint8Array ? toHex(value) : value;
  });
}

/** @throws CodedError BYRON_STATE */
export function loadState(text: string, genesis: Genesis): LedgerState {
  const result = FILE.safeParse(parse(text));
  if (!result.success) {
    const issue = result.error.issues[0];
    throw ledgerError(
      'BYRON_STATE',
      `Invalid or unsupported ledger state: ${issue?.path.join('.')}: ${issue?.message}.`,
    );
  }
  const { tip, delegation, updates, signers, outputs, aliases, genesis: of } = result.data;
  if (toHex(of) !== toHex(genesis.hash))
    throw ledgerError('BYRON_STATE', `The ledger state belongs to genesis ${toHex(of)}, not ${toHex(genesis.hash)}.`);
  // The setting decides the genesis UTxO. Files without it were written with the default.
  if ((result.data.requiresMagic ?? genesis.magic !== MAIN_MAGIC) !== (genesis.addressMagic !== undefined))
    throw ledgerError('BYRON_STATE', 'The ledger state was saved with another value of RequiresNetworkMagic.');
  const complete = <T extends { parameters: z.infer<typeof parameters> }>(one: T): T & { parameters: Parameters } => {
    const { summand } = one.parameters;
    const inferred = summand === genesis.parameters.summand ? genesis.parameters.baseFee : proposedBaseFee(summand);
    return { ...one, parameters: { ...one.parameters, baseFee: one.parameters.baseFee ?? inferred } };
  };
  return {
    tip,
    aliases,
    delegation,
    updates: {
      ...complete(updates),
      candidates: updates.candidates.map(complete),
      proposals: updates.proposals.map(({ protocol, application, confirmed, ...one }) => ({
        ...one,
        protocol: protocol && complete(protocol),
        application,
        confirmed,
      })),
    },
    signers: new SignatureWindow(genesis.k, signers),
    outputs: new Map(
      outputs.map(([transaction, index, address, lovelace]) => [utxoKey(transaction, index), { address, lovelace }]),
    ),
  };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw ledgerError('BYRON_STATE', 'The ledger state file is not valid JSON. It may be truncated.');
  }
}
