import * as z from 'zod';
import { CodedError } from '#runtime/errors.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { encodeAddress, fromBase58, magicAttributes, REDEEM_KEY, readAddress } from './address.ts';
import { CborReader } from './cbor-reader.ts';
import { uint } from './cbor-writer.ts';
import type { Certificate } from './governance.ts';
import {
  addressHashes,
  addressRootInput,
  digest,
  digests,
  ED25519_BYTES,
  hashKey,
  KEY_BYTES,
  SIGNATURE_BYTES,
} from './hashes.ts';
import { exceededBound, FEE_PARTS, type Parameters } from './parameters.ts';
import { signedByIssuer } from './signing.ts';
import { LOVELACE_MAX } from './transaction.ts';

export const MAIN_MAGIC = 764_824_073;
/** cardano-ledger counts the genesis keys in one byte. */
const KEYS_MAX = 255;

const number = z.union([z.string().regex(/^\d{1,20}$/), z.int().nonnegative()]).transform(BigInt);
const magic = z.int().min(0).max(0xffff_ffff);
const FILE = z.object({
  startTime: z.int().nonnegative(),
  protocolConsts: z.object({ k: z.int().min(1).max(6_000), protocolMagic: magic }),
  blockVersionData: z.object({
    scriptVersion: number,
    slotDuration: number,
    maxBlockSize: number,
    maxHeaderSize: number,
    maxTxSize: number,
    maxProposalSize: number,
    mpcThd: number,
    heavyDelThd: number,
    updateVoteThd: number,
    updateProposalThd: number,
    updateImplicit: number,
    softforkRule: z.object({ initThd: number, minThd: number, thdDecrement: number }),
    txFeePolicy: z.object({ summand: number, multiplier: number }),
    unlockStakeEpoch: number,
  }),
  bootStakeholders: z.record(z.string(), z.int()),
  heavyDelegation: z.record(
    z.string(),
    z.object({ omega: z.int().nonnegative(), issuerPk: z.string(), delegatePk: z.string(), cert: z.string() }),
  ),
  avvmDistr: z.record(z.string(), number),
  nonAvvmBalances: z.record(z.string(), number),
});

/** A genesis UTxO. Its transaction id is the hash of its address, and its index is 0. */
interface GenesisEntry {
  readonly transaction: Uint8Array;
  readonly address: Uint8Array;
  readonly lovelace: bigint;
}

export interface Genesis {
  /** The previous hash of the first block. */
  readonly hash: Uint8Array;
  readonly magic: number;
  /** The network magic in addresses. */
  readonly addressMagic: number | undefined;
  /** The security parameter: the maximum rollback in blocks. */
  readonly k: number;
  readonly startTimeSeconds: number;
  readonly parameters: Parameters;
  /** The hashes of the genesis keys. One without a certificate is its own delegate. */
  readonly keys: readonly string[];
  /** By genesis key hash, in the order of activation. */
  readonly certificates: ReadonlyMap<string, Certificate>;
  readonly entries: readonly GenesisEntry[];
  /** Why cardano-ledger would not run this network. Networks of Potoroo nodes alone may have such a file. */
  readonly deviation: CodedError | undefined;
}

/**
 * @param text the genesis file, as published
 * @param requiresMagic whether addresses carry the network magic. By default they do, except on mainnet.
 * @throws CodedError BYRON_GENESIS
 */
export function readGenesis(text: string, requiresMagic?: boolean): Genesis {
  const json = parse(text);
  if (json instanceof Object && 'systemStart' in json) throw wrong('it is a Shelley genesis file');
  const result = FILE.safeParse(json);
  if (!result.success) {
    const issue = result.error.issues[0];
    throw wrong(`${issue?.path.join('.') || 'the file'}: ${issue?.message}`);
  }
  const file = result.data;
  const { k, protocolMagic } = file.protocolConsts;
  const addressMagic = (requiresMagic ?? protocolMagic !== MAIN_MAGIC) ? protocolMagic : undefined;
  const { softforkRule, txFeePolicy, ...plain } = file.blockVersionData;
  const parameters = { ...plain, ...softforkRule, ...txFeePolicy, baseFee: txFeePolicy.summand / FEE_PARTS };
  const keys = Object.keys(file.bootStakeholders);
  if (keys.length === 0) throw wrong('bootStakeholders: it must have a key');
  const deviations: string[] = [];
  if (keys.length > KEYS_MAX) deviations.push(`bootStakeholders: it has more than ${KEYS_MAX} keys`);
  const bound = exceededBound(parameters);
  if (bound !== undefined) deviations.push(`blockVersionData: expected ${bound}`);
  const certificates = delegations(file, protocolMagic, deviations);
  const balances = [...redeemable(file.avvmDistr, addressMagic), ...ordinary(file.nonAvvmBalances, deviations)];
  if (balances.reduce((sum, [, lovelace]) => sum + lovelace, 0n) > LOVELACE_MAX)
    throw wrong(`the balances exceed ${LOVELACE_MAX} lovelace`);
  const ids = digests(balances.map(([address]) => address));
  return {
    hash: digest(new TextEncoder().encode(canonical(json))),
    magic: protocolMagic,
    addressMagic,
    k,
    startTimeSeconds: file.startTime,
    parameters,
    keys,
    certificates,
    deviation: deviations[0] === undefined ? undefined : wrong(deviations[0]),
    entries: balances.map(([address, lovelace], i) => ({ transaction: ids[i] as Uint8Array, address, lovelace })),
  };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw wrong(`it is not JSON: ${(error as Error).message}`);
  }
}

/** Canonical JSON for hashing: sorted keys, no whitespace. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([key, inner]) => `${JSON.stringify(key)}:${canonical(inner)}`).join(',')}}`;
}

/** The AVVM balances, which pre-sale buyers claim with redeem keys. */
function redeemable(keys: Readonly<Record<string, bigint>>, addressMagic: number | undefined): [Uint8Array, bigint][] {
  const attributes = magicAttributes(addressMagic);
  const all = Object.entries(keys);
  const messages = all.map(([key]) =>
    addressRootInput(REDEEM_KEY, base64(key, ED25519_BYTES, 'avvmDistr'), attributes),
  );
  const names = addressHashes(messages);
  return all.map(([, lovelace], i) => [encodeAddress(names[i] as Uint8Array, attributes, REDEEM_KEY), lovelace]);
}

function ordinary(balances: Readonly<Record<string, bigint>>, deviations: string[]): [Uint8Array, bigint][] {
  return Object.entries(balances).map(([text, lovelace]) => {
    const address = fromBase58(text);
    if (address === undefined) throw wrong(`nonAvvmBalances: ${text.slice(0, 80)} is not an address`);
    const reader = new CborReader(address);
    readAddress(reader);
    reader.end();
    if (reader.findings.deviations + reader.findings.longForms > 0)
      deviations.push(`nonAvvmBalances: ${text.slice(0, 80)} is not a canonical address of type 0 or 2`);
    return [address, lovelace];
  });
}

function delegations(file: z.infer<typeof FILE>, magic: number, deviations: string[]): Map<string, Certificate> {
  const certificates = new Map<string, Certificate>();
  for (const [name, { omega, issuerPk, delegatePk, cert }] of Object.entries(file.heavyDelegation)) {
    const certificate = {
      epoch: BigInt(omega),
      epochBytes: uint(omega),
      issuer: base64(issuerPk, KEY_BYTES, name),
      delegate: base64(delegatePk, KEY_BYTES, name),
      signature: new Uint8Array(Buffer.from(cert, 'hex')),
    };
    if (hashKey(certificate.issuer) !== name) throw wrong(`heavyDelegation: ${name} is not the hash of its issuerPk`);
    const { publicKey, message, signature } = signedByIssuer(certificate, magic);
    if (signature.length !== SIGNATURE_BYTES || !verify(publicKey, message, signature))
      throw wrong(`heavyDelegation: the certificate of ${name} is not signed by its issuer`);
    if (!Object.hasOwn(file.bootStakeholders, name))
      throw wrong(`heavyDelegation: ${name} is not a key of bootStakeholders`);
    if (omega > 1) deviations.push(`heavyDelegation: the certificate of ${name} is for an epoch after 1`);
    certificates.set(name, certificate);
  }
  if ([...certificates.values()].some(({ delegate }) => certificates.has(hashKey(delegate)))) {
    deviations.push('heavyDelegation: a delegate is also an issuer');
    // The stored chains of such a network depend on the order in the file.
    return certificates;
  }
  // If two keys name one delegate, the key with the lower hash gets it.
  return new Map([...certificates].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function base64(text: string, length: number, field: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64');
  if (bytes.length !== length) throw wrong(`${field}: ${text.slice(0, 80)} is not a key of ${length} bytes in base64`);
  return new Uint8Array(bytes);
}

function wrong(reason: string): CodedError {
  return new CodedError('BYRON_GENESIS', `Invalid Byron genesis file: ${reason}.`);
}
