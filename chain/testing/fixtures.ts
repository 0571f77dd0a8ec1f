import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { BLOCK_VERSION, blockHash, bodyRoot, type Header } from '../blocks/block.ts';
import {
  type ConsensusMessage,
  consensusSignBytes,
  encodeQc,
  MESSAGE_VOTE,
  type QuorumCertificate,
  STEP_COMMIT,
  STEP_PREPARE,
  voteSignBytes,
} from '../consensus/consensus.ts';
import { type Validator, validatorSet, validatorSetHash } from '../consensus/validators.ts';
import { addressOf } from '../encoding/address.ts';
import { compareBytes, toHex } from '../encoding/hex.ts';
import { ACTOR_VALIDATOR, type Actor, NO_HEIGHT } from '../state/actor.ts';

/** Test data for this directory and for the actors. */

export const TEST_NETWORK = 'testnet';

export interface TestValidator extends Actor, Validator {
  seed: Uint8Array;
}

/** Validators with deterministic keys, sorted by address. */
export function testValidators(count: number): TestValidator[] {
  const validators = Array.from({ length: count }, (_, i) => testValidator(i + 1));
  return validators.sort((a, b) => compareBytes(a.address, b.address));
}

function testValidator(number: number): TestValidator {
  const seed = new Uint8Array(32).fill(number);
  const publicKey = publicKeyOf(seed);
  const address = addressOf(publicKey);
  return {
    type: ACTOR_VALIDATOR,
    address,
    publicKey,
    seed,
    chains: [],
    serviceUrl: `validator${number}:42069`,
    stakedAmount: 15_000_000_000n,
    pausedHeight: NO_HEIGHT,
    unstakingHeight: NO_HEIGHT,
    output: address,
    missedBlocks: 0n,
    punishedHeight: 0n,
    terms: [],
    gateways: [],
    power: 1n,
  };
}

/** A QC that these validators signed. */
export function testQc(
  signers: readonly TestValidator[],
  vote: { height: bigint; round: number; step: number; blockHash: Uint8Array },
): QuorumCertificate {
  const signed = voteSignBytes({ networkId: TEST_NETWORK, ...vote });
  return { ...vote, signatures: signers.map(({ address, seed }) => ({ address, signature: sign(seed, signed) })) };
}

/** The encoded QC of a header in round 0. */
export function testHeaderQc(header: Header, signers: readonly TestValidator[], step = STEP_COMMIT): Uint8Array {
  return encodeQc(testQc(signers, { height: header.height, round: 0, step, blockHash: blockHash(header) }));
}

/** A signed PREPARE vote, unless `change` says otherwise. */
export function testMessage(
  { address, seed }: Pick<TestValidator, 'address' | 'seed'>,
  change: Partial<ConsensusMessage> = {},
): ConsensusMessage {
  const view = { type: MESSAGE_VOTE, height: 7n, round: 2, step: STEP_PREPARE, networkId: TEST_NETWORK };
  const content = { blockHash: new Uint8Array(32).fill(1), block: null, justify: null, proof: null, timeout: null };
  const message = { ...view, ...content, address, ...change };
  return { ...message, signature: sign(seed, consensusSignBytes(message)) };
}

/**
 * A chain of headers from height 1.
 * @param deciding the validators of each height
 */
export function testHeaders(count: number, deciding: (height: bigint) => readonly TestValidator[]): Header[] {
  const hashOf = (height: bigint) => validatorSetHash(validatorSet(deciding(height)));
  const headers: Header[] = [];
  for (let height = 1n; height <= count; height++) {
    const parent = headers.at(-1);
    headers.push({
      ...testHeader(),
      height,
      timestamp_ms: 1_000n * height,
      stateHash: new Uint8Array(32).fill(Number(height)),
      prevStateHash: parent?.stateHash ?? new Uint8Array(32),
      parentHash: parent ? blockHash(parent) : new Uint8Array(32).fill(1),
      valSetHash: hashOf(height),
      nextValSetHash: hashOf(height + 1n),
    });
  }
  return headers;
}

/** The text of a genesis file with these validators. */
export function testGenesis(validators: readonly TestValidator[]): string {
  return JSON.stringify({
    genesis_time: '2026-01-31T12:00:00.000Z',
    chain_id: TEST_NETWORK,
    accounts: [],
    validators: validators.map((one) => ({
      address: toHex(one.address),
      public_key: toHex(one.publicKey),
      service_url: one.serviceUrl,
      staked_amount: String(one.stakedAmount),
      output: toHex(one.output),
      chains: [],
    })),
  });
}

/** A complete header of height 2 over these transactions. */
export function testHeader(transactions: readonly Uint8Array[] = []): Header {
  const hash = (byte: number) => new Uint8Array(32).fill(byte);
  return {
    height: 2n,
    networkId: TEST_NETWORK,
    stateHash: hash(0x33),
    prevStateHash: hash(0x44),
    proposerAddress: new Uint8Array(20).fill(0x11),
    quorumCertificate: Uint8Array.of(1, 2),
    timestamp_ms: 1_769_860_800_500n,
    stateTreeHashes: [
      { name: 'account', root: hash(0x55) },
      { name: 'pool', root: hash(0x66) },
    ],
    valSetHash: hash(0x77),
    nextValSetHash: hash(0x88),
    version: BLOCK_VERSION,
    parentHash: hash(0x99),
    bodyRoot: bodyRoot(transactions),
  };
}
