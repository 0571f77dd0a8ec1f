import { CodedError } from '#runtime/errors.ts';
import { fromHex, toHex } from '../encoding/hex.ts';
import { REFERENDUM_INDEX_KEY } from '../state/referenda/referendum.ts';
import { hasTextKeys, type ProvableTree } from '../state/state-values.ts';
import type { StateProof, Voter } from './state-proof.ts';
import { type StateProofJson, stateProofJson } from './state-proof-json.ts';
import { stateProofJsonSchema } from './state-proof-schema.ts';

/**
 * Parses a proof document. Its human-readable fields must match the encoded bytes, so that they cannot mislead.
 * @param json the result of JSON.parse
 * @throws PROOF_MALFORMED, PROOF_MISMATCH, HEADER_*, STATE_*
 */
export function parseStateProof(json: unknown): StateProof {
  const claimed = checkForm(json);
  const read = readBytes(claimed);
  // The bytes may hold values that a document cannot represent, such as a height too large for a JSON number.
  requireSame(claimed, checkForm(stateProofJson(read)));
  return read;
}

const encodedSchema = stateProofJsonSchema
  .omit({ decoded: true })
  .extend({ validators: stateProofJsonSchema.shape.validators.element.strip().array() })
  .strip();

/**
 * As `parseStateProof`, for a response of which only the result is used. It ignores the fields that a later node has
 * added: nobody reads them, so they cannot mislead.
 */
export function parseProofResponse(json: unknown): StateProof {
  const encoded = encodedSchema.safeParse(json).data;
  return parseStateProof(encoded ? withFieldsOf(stateProofJson(readBytes(encoded)), json) : json);
}

/** Drops the fields that the model lacks, at any depth. */
function withFieldsOf(model: unknown, json: unknown): unknown {
  if (typeof model !== 'object' || model === null || typeof json !== 'object' || json === null) return json;
  if (Array.isArray(json)) return json.map((item, index) => withFieldsOf(Reflect.get(model, index), item));
  return Object.fromEntries(
    Object.entries(model).map(([name, field]) => [name, withFieldsOf(field, Reflect.get(json, name))]),
  );
}

function readBytes({
  tree,
  key,
  value,
  proof,
  header,
  commit_qc,
  validators,
}: Omit<StateProofJson, 'decoded'>): StateProof {
  return {
    tree,
    key: keyBytes(tree, key),
    value: value === null ? null : fromHex(value),
    proof: fromHex(proof),
    header: fromHex(header),
    commitQc: fromHex(commit_qc),
    validators: parseVoters(validators),
  };
}

export function parseVoters(validators: StateProofJson['validators']): Voter[] {
  return validators.map((voter) => ({
    address: fromHex(voter.address),
    publicKey: fromHex(voter.public_key),
    power: BigInt(voter.power),
  }));
}

/** @throws PROOF_MALFORMED */
function checkForm(json: unknown): StateProofJson {
  const parsed = stateProofJsonSchema.safeParse(json);
  if (parsed.success) return parsed.data;
  const issue = parsed.error.issues[0];
  const path = issue?.path.join('.') ?? '';
  const where = path === '' ? 'the document' : path;
  throw new CodedError(
    'PROOF_MALFORMED',
    `${where}: ${issue?.message}: the document is not a proof in a supported format`,
    { path },
  );
}

/** The tries whose keys are not addresses. */
const KEY_DIGITS: Partial<Record<ProvableTree, number>> = {
  session: 16,
  claim: 64,
  report: 64,
  service: 64,
  proposal: 56,
  referendum: 16,
};

function keyBytes(tree: ProvableTree, key: string): Uint8Array {
  if (hasTextKeys(tree)) return new TextEncoder().encode(key);
  if (tree === 'referendum' && key === toHex(REFERENDUM_INDEX_KEY)) return fromHex(key);
  const digits = KEY_DIGITS[tree] ?? 40;
  if (key.length === digits && /^[0-9a-f]+$/.test(key)) return fromHex(key);
  throw new CodedError('PROOF_MALFORMED', `key: must be ${digits} lower-case hex digits in the tree ${tree}`, {
    path: 'key',
  });
}

/** Both were parsed by the schema, so their keys are in the same order. */
function requireSame(claimed: StateProofJson, meant: StateProofJson): void {
  for (const field of Object.keys(meant) as (keyof StateProofJson)[]) {
    if (JSON.stringify(claimed[field]) === JSON.stringify(meant[field])) continue;
    throw new CodedError('PROOF_MISMATCH', `${field}: does not match the bytes of the proof. Fetch it again`, {
      field,
    });
  }
}
