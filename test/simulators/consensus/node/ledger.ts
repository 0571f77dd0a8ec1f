import type { Header } from '#chain/blocks/block.ts';
import type { HeaderCertificates } from '#chain/blocks/header-certificates.ts';
import { presentValidators } from '#chain/blocks/late-votes.ts';
import { firstEpoch, nextEpoch } from '#chain/consensus/epochs.ts';
import { type Validator, type ValidatorSet, validatorSet, validatorSetHash } from '#chain/consensus/validators.ts';
import type { Epoch } from '#chain/state/epoch.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { hexOf, memoize } from '../../kit/memoize.ts';
import { hasRuleAt, type Protocol } from './protocol.ts';

/** The first byte of a transaction that adds or removes a validator. The second byte is the index of its key. */
const JOINS = 0xa0;
const LEAVES = 0xa1;

/** The state of the model chain: a digest of its history, and the next validator set. */
export interface LedgerState {
  readonly hash: Uint8Array;
  readonly validators: ValidatorSet;
  /** The validator set of the last block. */
  readonly voters: ValidatorSet;
  /** Consecutive missed blocks by hex address, of those that have any. */
  readonly missed: ReadonlyMap<string, number>;
  /** The epoch of the next block, if its protocol version has epochs. */
  readonly epoch: Epoch | undefined;
}

/** What is fixed for a model chain. */
export interface LedgerTerms {
  /** All possible validators, by ascending address. */
  readonly keys: readonly Validator[];
  readonly protocol: Protocol;
}

type LedgerHeader = HeaderCertificates & Pick<Header, 'height' | 'beacon'>;

export function genesisState(hash: Uint8Array, validators: ValidatorSet, protocol: Protocol): LedgerState {
  return { hash, validators, voters: validators, missed: new Map(), epoch: epochFrom(1n, validators, protocol) };
}

export function joins(index: number): Uint8Array {
  return Uint8Array.of(JOINS, index);
}

export function leaves(index: number): Uint8Array {
  return Uint8Array.of(LEAVES, index);
}

/** Executes a block. A transaction that would leave no validator has no effect. */
export function applyBlock(
  state: LedgerState,
  { header, transactions }: { header: LedgerHeader; transactions: readonly Uint8Array[] },
  { keys, protocol }: LedgerTerms,
): LedgerState {
  const members = new Map(state.validators.list.map((one) => [hexOf(one.address), one]));
  let changed = false;
  for (const [kind, index] of transactions) {
    const validator = keys[index ?? keys.length];
    if (!validator || (kind !== JOINS && kind !== LEAVES)) continue;
    const name = hexOf(validator.address);
    if (kind === JOINS) members.set(name, validator);
    else if (members.size > 1) members.delete(name);
    changed = true;
  }
  const validators = changed ? validatorSet([...members.values()]) : state.validators;
  const hash = sha256(Buffer.concat([state.hash, ...transactions.flatMap(framed)]));
  const epoch =
    state.epoch?.lastHeight === header.height
      ? nextEpoch(state.epoch, {
          seed: header.beacon!.previous,
          validators: validators.list,
          blocks: protocol.epochBlocks,
        })
      : (state.epoch ?? epochFrom(header.height + 1n, validators, protocol));
  return { hash, validators, voters: state.validators, missed: countMissedBlocks(state, header), epoch };
}

/** Epoch 0, if the block at this height has epochs. */
function epochFrom(height: bigint, validators: ValidatorSet, protocol: Protocol): Epoch | undefined {
  return hasRuleAt(protocol, height, 'epochs') ? firstEpoch(height, validators.list) : undefined;
}

const presentIn = memoize(presentValidators);

/** As the real ledger counts, but nobody is paused. */
function countMissedBlocks({ voters, missed }: LedgerState, header: HeaderCertificates): LedgerState['missed'] {
  if (header.quorumCertificate.length === 0) return missed;
  const present = presentIn(header);
  const absent = voters.list.map(({ address }) => hexOf(address)).filter((address) => !present.has(address));
  return new Map(absent.map((address) => [address, (missed.get(address) ?? 0) + 1]));
}

export const setHash = memoize(validatorSetHash);

/** Prefixes the length, so that different lists have different digests. */
function framed(bytes: Uint8Array): Uint8Array[] {
  return [Uint8Array.of(bytes.length >> 8, bytes.length & 255), bytes];
}
