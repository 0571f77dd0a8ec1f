import { encodeAddress, magicAttributes } from '#actors/byron/chain/address.ts';
import { blob, head, join, list, record, text, uint } from '#actors/byron/chain/cbor-writer.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { addressHashes, addressRootInput, digest } from '#actors/byron/chain/hashes.ts';
import type { SignedTransaction } from '#actors/byron/chain/make-block.ts';
import {
  alter,
  alterBlock,
  alterTransaction,
  attributes,
  flatFee,
  longHead,
  type Replacements,
} from '#actors/byron/chain/testing/alter.ts';
import {
  addressOf,
  boundaryBlock,
  certificate,
  customProposal,
  type Draft,
  delegateOf,
  genesisSigner,
  genesisWith,
  MAGIC,
  mainBlock,
  type ProposalDraft,
  pay,
  RICH,
  RICH_INPUT,
  signer,
  voteFor,
} from '#actors/byron/chain/testing/fixtures.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';

/** A network whose fee is 1000.9 lovelace. */
export const genesis = readGenesis(genesisWith({ txFeePolicy: { summand: '1000900000000', multiplier: '0' } }));

/** The content of a main block, and changes to its encoding. With `boundary`, changes to a boundary block instead. */
export interface Case extends Pick<Draft, 'transactions' | 'certificates' | 'proposal' | 'votes'> {
  readonly main?: Replacements;
  readonly boundary?: Replacements;
}

/** The first block, the block of the case, and a block in epoch 2 that extends it. */
export function chainOf({ main = {}, boundary, ...content }: Case): [Uint8Array, Uint8Array, Uint8Array] {
  const first = boundaryBlock(genesis.hash, 0n, 0n);
  const plain = boundary
    ? boundaryBlock(first.hash, 1n, 0n)
    : mainBlock({ previous: first.hash, slot: 0n, number: 1n, ...content });
  const { bytes, hash } = alterBlock(plain, boundary ?? main, delegateOf(0));
  return [first.bytes, bytes, mainBlock({ previous: hash, slot: 1_000n, number: boundary ? 1n : 2n }).bytes];
}

export function transfer(lovelace = 5_000n, transaction = RICH_INPUT.transaction, signers = [RICH]): SignedTransaction {
  return pay({ inputs: [{ transaction, index: 0 }], outputs: [{ address: addressOf(RICH), lovelace }], signers });
}

const zeros = (length: number): Uint8Array => new Uint8Array(length);
const hashOf = (bytes: Uint8Array): Uint8Array => blob(digest(bytes));
const EMPTY = blob(zeros(0));
const SOME = attributes([7, zeros(2)]);
const NETWORK = [2, uint(MAGIC)] as const;
export const GENESIS_TAG = record(attributes([255, Buffer.from('Genesis')]));
const set = (...elements: Uint8Array[]): Uint8Array => join(head(6, 258), record(...elements));
const SHARES = join(head(5, 1), EMPTY, list(EMPTY));

const paying = (changes: Replacements): Case => ({ transactions: [alterTransaction(transfer(), changes)] });
const payingTo = (values: Uint8Array, type = 0): Case => paying({ '1.0.0': encodeAddress(zeros(28), values, type) });
const proposing = (draft: ProposalDraft): Case => ({ proposal: customProposal(draft).bytes });
const changing = (changes: Record<number, Uint8Array>): Case => proposing({ version: [0, 1, 0], changes });
const spending = (parent: SignedTransaction, id: Uint8Array): Case => ({ transactions: [parent, transfer(1n, id)] });
const provenSsc = (kind: number, first: Uint8Array): Case => ({
  main: {
    '1.1.1': record(uint(kind), first, set()),
    '1.0.2.1': record(uint(kind), hashOf(first), hashOf(attributes())),
  },
});

export const LONG_AMOUNT = alterTransaction(transfer(), { '1.0.1': longHead(0, 5_000n) });
const LONG_ATTRIBUTES = join(longHead(5, 1n), magicAttributes(MAGIC).subarray(1));

/** Pays to an address with attributes in a long form, whose root covers `covered`. */
function toLongAddress(covered: Uint8Array): SignedTransaction {
  const [root] = addressHashes([addressRootInput(0, RICH.key, covered)]) as [Uint8Array];
  return alterTransaction(transfer(), { '1.0.0': encodeAddress(root, LONG_ATTRIBUTES, 0) });
}

const PROPOSAL = customProposal({});
const LONG_ID = join(longHead(2, 32n), PROPOSAL.hash);
const LONG_EPOCH = longHead(0, 1n);
const voting = (changes: Replacements): Case => ({
  proposal: PROPOSAL.bytes,
  votes: [alter(voteFor(PROPOSAL.hash, delegateOf(0)), changes)],
});
const delegating = (changes: Replacements): Case => ({
  certificates: [alter(certificate(0, signer(150), 1n), changes)],
});
const signed = (seed: Uint8Array, purpose: number, message: Uint8Array): Uint8Array =>
  blob(sign(seed, join(uint(purpose), uint(MAGIC), message)));

/** Unusual blocks that cardano-ledger accepts. Comments name its modules under `Cardano.Chain`. */
export const VALID: Readonly<Record<string, Case>> = {
  // Slotting.EpochAndSlotCount
  'a slot count that reaches into the next epoch': { main: { '1.0.3.0.1': uint(700) } },
  // Ssc, Block.Header, Block.Boundary
  'a wrong SSC proof': { main: { '1.0.2.1': record(uint(0), EMPTY, EMPTY) } },
  'SSC commitments': provenSsc(0, set(record(EMPTY, record(SHARES, record(EMPTY, EMPTY, EMPTY, list(EMPTY))), EMPTY))),
  'SSC shares': provenSsc(2, join(head(5, 1), EMPTY, SHARES)),
  'a VSS certificate under any tag': {
    main: { '1.1.1.1': join(head(6, 9), record(record(EMPTY, uint(1), EMPTY, EMPTY))) },
  },
  'a wrong proof of the block attributes': { main: { '1.0.4.3': EMPTY } },
  'an array length of eight bytes': { main: { '1.0.3.2': join(longHead(4, 1n), uint(1)) } },
  'a wrong boundary proof': { boundary: { '1.0.2': EMPTY } },
  'another boundary magic': { boundary: { '1.0.0': uint(1) } },
  'a negative boundary magic': { boundary: { '1.0.0': head(1, 5) } },
  'slot leaders of any length': { boundary: { '1.1': list(EMPTY) } },
  'boundary attributes': { boundary: { '1.0.4': record(SOME), '1.2': record(attributes([2, EMPTY], [1, EMPTY])) } },
  // UTxO.Validation, UTxO.UTxO, Common.Address, Common.TxFeePolicy
  'a surplus witness': { transactions: [transfer(1n, undefined, [RICH, signer(9)])] },
  'the genesis summand rounded down': { transactions: [transfer(RICH_INPUT.lovelace - 1_000n)] },
  'an input with the id of the shortest form': spending(LONG_AMOUNT, transfer().hash),
  'an address root over the shortest form': spending(toLongAddress(magicAttributes(MAGIC)), transfer().hash),
  // Delegation.Certificate
  'a signed epoch in a long form': delegating({
    0: LONG_EPOCH,
    3: signed(genesisSigner(0).seed, 10, blob(join(Buffer.from('00'), signer(150).key, LONG_EPOCH))),
  }),
  // Update.ApplicationName, Update.SystemTag, Update.InstallerHash, Update.Validation.Registration, Update.Vote
  'control characters in an application name': proposing({ name: '\0a\n' }),
  'control characters in a system tag': proposing({ systems: ['\x7f\r'] }),
  'unused installer hashes of any length': proposing({ systems: ['a'], unusedBytes: 3 }),
  'a restated fee that rounds to the current one': proposing({ changes: flatFee(1_000_000_000_000n) }),
  'a vote with the flag false': voting({ 2: Uint8Array.of(0xf4) }),
  'a signed proposal id in a long form': voting({
    1: LONG_ID,
    3: signed(delegateOf(0).seed, 6, record(LONG_ID, Uint8Array.of(0xf5))),
  }),
};

/** Blocks that cardano-ledger refuses and Potoroo 0.6.0 accepts, by error code. */
export const DEVIATING: Readonly<Record<string, Readonly<Record<string, Case>>>> = {
  BYRON_MALFORMED: {
    // Block.Boundary, Block.Header, Block.Block, Ssc
    'a number for the boundary header attributes': { boundary: { '1.0.4': uint(3) } },
    'unsorted boundary header attributes': { boundary: { '1.0.4': record(attributes([2, EMPTY], [1, EMPTY])) } },
    'header attributes': { main: { '1.0.4.2': SOME } },
    'block attributes': { main: { '1.2': record(SOME), '1.0.4.3': hashOf(record(SOME)) } },
    'a text for the epoch in the header certificate': { main: { '1.0.3.3.1.0.0': text('one') } },
    'a software name that is not UTF-8': { main: { '1.0.4.1.0': Uint8Array.of(0x61, 0x80) } },
    'malformed SSC commitments': provenSsc(0, set(uint(1))),
    'malformed SSC openings': provenSsc(1, uint(1)),
    'malformed SSC shares': provenSsc(2, SHARES),
    // Common.AddrSpendingData, Common.Attributes, Common.AddrAttributes
    'an address of type 1': payingTo(attributes(NETWORK), 1),
    'an address of type 200': payingTo(attributes(NETWORK), 200),
    'unsorted attributes': paying({ 2: attributes([5, EMPTY], [4, EMPTY]) }),
    'a repeated attribute': paying({ 2: attributes([5, zeros(300)], [5, EMPTY]) }),
    'a number for a derivation path': payingTo(attributes([1, uint(1)], NETWORK)),
    'a derivation path in a long form': payingTo(attributes([1, longHead(2, 0n)], NETWORK)),
    'a network magic in a long form': payingTo(attributes([2, longHead(0, BigInt(MAGIC))])),
    // Update.Proposal, Update.ApplicationName, Common.LovelacePortion
    'unsorted system tags': proposing({ systems: ['b', 'aa'] }),
    'a repeated system tag': proposing({ systems: ['a', 'a'] }),
    'proposal attributes': proposing({ attributes: SOME }),
    'a byte order mark in a name': proposing({ name: '\ufeffa' }),
    'a threshold above 1': changing({ 9: uint(10n ** 15n + 1n) }),
    'a soft fork threshold above 1': changing({ 11: record(uint(0), uint(0), uint(10n ** 16n)) }),
  },
  // Block.Validation
  BYRON_BOUNDARY: { 'the tag Genesis in a later block': { boundary: { '1.0.4': GENESIS_TAG } } },
  BYRON_TX_INPUT: {
    'an input with the id of the original bytes': spending(LONG_AMOUNT, LONG_AMOUNT.hash),
    'an address root over the original bytes': spending(
      toLongAddress(LONG_ATTRIBUTES),
      toLongAddress(LONG_ATTRIBUTES).hash,
    ),
  },
  // Delegation.Validation.Interface
  BYRON_DELEGATION: {
    'a certificate for the epoch of the genesis certificate': { certificates: [certificate(0, signer(150), 0n)] },
    'an epoch that is signed in another form': delegating({ 0: LONG_EPOCH }),
  },
  BYRON_PROPOSAL: { 'a restated fee that rounds to another one': proposing({ changes: flatFee(1_000_900_000_000n) }) },
  BYRON_VOTE: { 'a proposal id that is signed in another form': voting({ 1: LONG_ID }) },
};
