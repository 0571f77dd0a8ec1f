import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { blob, head, join, record, text, uint } from '../cbor-writer.ts';
import type { Version } from '../governance.ts';
import { digest } from '../hashes.ts';
import { type ForgedBlock, makeBlock, makeBoundaryBlock, type SignedTransaction } from '../make-block.ts';
import { type GenesisDelegation, makeCertificate, makeGenesis } from '../make-genesis.ts';
import { addressOfKey, makeTransaction } from '../make-transaction.ts';

export type { ForgedBlock } from '../make-block.ts';

/** A test network with seven delegates and k = 50. This file builds and signs all its data. */
export const MAGIC = 459_045_235;
export const K = 50;
export const MAKERS = 7;
const BALANCE = 1_000_000_000_000n;
const EMPTY_MAP = head(5, 0);

export interface Signer {
  readonly seed: Uint8Array;
  /** Includes the chain code. */
  readonly key: Uint8Array;
}

/** A deterministic key pair for a number. */
export function signer(number: number): Signer {
  const seed = new Uint8Array(32).fill(number);
  return { seed, key: join(publicKeyOf(seed), new Uint8Array(32).fill(255 - number)) };
}

export const genesisSigner = (maker: number): Signer => signer(maker + 1);
export const delegateOf = (maker: number): Signer => signer(maker + 101);
/** Owns the genesis UTxO. */
export const RICH = signer(200);

export function addressOf({ key }: Signer): Uint8Array {
  return addressOfKey(key, MAGIC);
}

export function certificate(maker: number, delegate: Signer, epoch: bigint): Uint8Array {
  return makeCertificate(makerOf(maker, delegate), epoch, MAGIC);
}

function makerOf(maker: number, delegate = delegateOf(maker)): GenesisDelegation {
  const { key, seed } = genesisSigner(maker);
  return { genesisKey: key, delegate: delegate.key, sign: (message) => sign(seed, message) };
}

/** @param magic set it to get another network with the same keys */
export function genesisText(magic = MAGIC): string {
  return makeGenesis({
    magic,
    k: K,
    startTimeSeconds: 1_600_000_000,
    slotDurationMs: 1000,
    makers: Array.from({ length: MAKERS }, (_, maker) => makerOf(maker)),
    balances: [{ address: addressOf(RICH), lovelace: BALANCE }],
    redeemable: [],
  });
}

/** The genesis file with other protocol parameters, and perhaps another k. */
export function genesisWith(parameters: object, k = K): string {
  const json = JSON.parse(genesisText());
  Object.assign(json.blockVersionData, parameters);
  json.protocolConsts.k = k;
  return JSON.stringify(json);
}

/** The input that spends the genesis UTxO. */
export const RICH_INPUT = { transaction: digest(addressOf(RICH)), index: 0, lovelace: BALANCE };

export interface Payment {
  readonly inputs: readonly { readonly transaction: Uint8Array; readonly index: number }[];
  readonly outputs: readonly { readonly address: Uint8Array; readonly lovelace: bigint }[];
  /** One for each input. */
  readonly signers: readonly Signer[];
}

export function pay({ inputs, outputs, signers }: Payment): SignedTransaction {
  const spenders = signers.map(({ key, seed }) => ({ key, sign: (message: Uint8Array) => sign(seed, message) }));
  return makeTransaction({ inputs, outputs, spenders }, MAGIC);
}

/** A mempool item that pays RICH from the first output of a transaction, by default the genesis UTxO. */
export function transferItem(lovelace: bigint, transaction = RICH_INPUT.transaction) {
  const outputs = [{ address: addressOf(RICH), lovelace }];
  const { bytes, witnesses, hash } = pay({ inputs: [{ transaction, index: 0 }], outputs, signers: [RICH] });
  return { kind: 0, bytes: record(bytes, witnesses), id: hash };
}

export function boundaryBlock(previous: Uint8Array, epoch: bigint, number: bigint): ForgedBlock {
  return makeBoundaryBlock(MAGIC, previous, epoch, number);
}

export interface Draft {
  readonly previous: Uint8Array;
  readonly slot: bigint;
  readonly number: bigint;
  /** Slots per epoch, for another k. */
  readonly slots?: bigint;
  readonly maker?: Signer;
  readonly version?: Version;
  readonly transactions?: readonly SignedTransaction[];
  readonly certificates?: readonly Uint8Array[];
  readonly proposal?: Uint8Array;
  readonly votes?: readonly Uint8Array[];
  /** Overrides signing with the delegate's key. */
  readonly sign?: (message: Uint8Array) => Uint8Array;
}

/** A block forged by the slot leader, unless the draft names another delegate. */
export function mainBlock(draft: Draft): ForgedBlock {
  const turn = Number(draft.slot % BigInt(MAKERS));
  const { maker = delegateOf(turn), sign: signed = (message) => sign(maker.seed, message), ...rest } = draft;
  const genesisKey = genesisSigner(turn).key;
  const parts = {
    magic: MAGIC,
    slots: BigInt(10 * K),
    genesisKey,
    delegationCertificate: record(uint(0), blob(genesisKey), blob(maker.key), blob(new Uint8Array(64))),
    version: [0, 0, 0] as const,
    application: { name: 'test', version: 1 },
    transactions: [],
    certificates: [],
    proposal: undefined,
    votes: [],
    ...rest,
  };
  return makeBlock(parts, signed);
}

/** Proposes a protocol version with a different transaction size limit, and version 1 of an application. */
export function proposal(proposer: Signer, version: Version, maxTxSize: bigint): ForgedBlock {
  return customProposal({ proposer, version, changes: { 4: uint(maxTxSize) } });
}

export interface ProposalDraft {
  readonly proposer?: Signer;
  readonly version?: Version;
  /** Encoded parameters, by their position on the wire. */
  readonly changes?: Readonly<Record<number, Uint8Array>>;
  readonly name?: string;
  readonly number?: number;
  readonly systems?: readonly string[];
  /** Length of the three unused hashes of each installer. */
  readonly unusedBytes?: number;
  readonly attributes?: Uint8Array;
}

export function customProposal(draft: ProposalDraft): ForgedBlock {
  const {
    proposer = delegateOf(0),
    version = [0, 0, 0],
    changes = {},
    name = 'test',
    number = 1,
    systems = [],
  } = draft;
  const unused = blob(new Uint8Array(draft.unusedBytes ?? 32));
  const hashes = record(unused, blob(new Uint8Array(32)), unused, unused);
  const fields = [
    record(...version.map(uint)),
    record(...Array.from({ length: 14 }, (_, i) => (changes[i] ? record(changes[i]) : record()))),
    record(text(name), uint(number)),
    join(head(5, systems.length), ...systems.map((system) => join(text(system), hashes))),
    draft.attributes ?? EMPTY_MAP,
  ];
  const signature = sign(proposer.seed, join(Uint8Array.of(4), uint(MAGIC), record(...fields)));
  const bytes = record(...fields, blob(proposer.key), blob(signature));
  return { bytes, hash: digest(bytes) };
}

export function voteFor(id: Uint8Array, voter: Signer): Uint8Array {
  const yes = Uint8Array.of(0xf5);
  const signature = sign(voter.seed, join(Uint8Array.of(6), uint(MAGIC), record(blob(id), yes)));
  return record(blob(voter.key), blob(id), yes, blob(signature));
}
