import { createHash, hash } from 'node:crypto';
import { hotpokt, type Rules } from '#actors/pocket/consensus/core/rules.ts';
import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import { hasValidBeaconProof, proveBeacon } from '#chain/blocks/beacon.ts';
import {
  type ConsensusMessage,
  consensusSignBytes,
  decodeQc,
  encodeConsensusMessage,
  type QuorumCertificate,
  verifyQc,
  verifyVotes,
  voteSignBytes,
} from '#chain/consensus/consensus.ts';
import { VRF_PROOF_BYTES, vrfProve, vrfVerify } from '#chain/consensus/ecvrf.ts';
import { roundSignBytes, verifyTimeoutCertificate } from '#chain/consensus/timeout-certificate.ts';
import { isQuorumOf, type Validator, type ValidatorSet, validatorSet } from '#chain/consensus/validators.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { publicKeyOf, sign, verify } from '#wasm/ed25519/ed25519.ts';
import { hexOf, memoize } from '../../kit/memoize.ts';

/** The keys of a simulated network, and their signature checks. */
export interface Keys {
  /** The genesis set. */
  readonly validators: ValidatorSet;
  /** All possible validators, by ascending address. */
  readonly all: readonly Validator[];
  sign(address: Uint8Array, bytes: Uint8Array): Uint8Array;
  verify(address: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean;
  verifyQc: Rules['verifyQc'];
  verifyVotes: typeof verifyVotes;
  verifyTimeout: Rules['verifyTimeout'];
  /** A header's beacon proof, and its check. */
  proveBeacon(address: Uint8Array, height: bigint, previous: Uint8Array): Uint8Array;
  hasValidBeaconProof: typeof hasValidBeaconProof;
  /** A VRF proof, and its output or null. */
  prove(address: Uint8Array, input: Uint8Array): Uint8Array;
  draw: Rules['draw'];
}

/** Spare keys and voting powers. */
export interface Membership {
  /** The number of keys outside the genesis set. */
  readonly waiting?: number;
  /** The voting power of the nth validator. The default is 1. */
  readonly powerOf?: (index: number) => bigint;
}

function seedOf(index: number): Uint8Array {
  return createHash('sha256').update(`validator ${index}`).digest();
}

interface Named {
  readonly validators: ValidatorSet;
  readonly seeds: Map<string, Uint8Array>;
}

/** A cache by network size, because deriving keys takes a tenth of a short run. */
const NETWORKS = new Map<number, Named>();

/** A network's validators, and the seeds of their keys by address. */
export function keysOf(count: number): Named {
  return NETWORKS.getOrInsertComputed(count, () => derive(count));
}

function derive(count: number): Named {
  const seeds = new Map<string, Uint8Array>();
  const list: Validator[] = [];
  for (let index = 0; index < count; index++) {
    const publicKey = publicKeyOf(seedOf(index));
    const address = addressOf(publicKey);
    seeds.set(toHex(address), seedOf(index));
    list.push({ address, publicKey, serviceUrl: `node${index}:1`, power: 1n });
  }
  return { validators: validatorSet(list), seeds };
}

/** The number from which a key was derived. */
export function keyIndexOf({ serviceUrl }: Validator): number {
  return Number(/\d+/.exec(serviceUrl)?.[0]);
}

function members(count: number, { waiting = 0, powerOf = () => 1n }: Membership) {
  const { validators, seeds } = keysOf(count + waiting);

  const all = validators.list.map((one) => ({ ...one, power: powerOf(keyIndexOf(one)) }));
  return { all, seeds, validators: validatorSet(all.filter((one) => keyIndexOf(one) < count)) };
}

/** Signatures by Ed25519, as in a node. */
export function realKeys(count: number, membership: Membership = {}): Keys {
  const { all, validators, seeds } = members(count, membership);
  const publicKeys = new Map(all.map(({ address, publicKey }) => [toHex(address), publicKey]));
  return {
    validators,
    all,
    sign: (address, bytes) => sign(seeds.get(toHex(address))!, bytes),
    verify: (address, bytes, signature) => verify(publicKeys.get(toHex(address)) ?? NOBODY, bytes, signature),
    verifyQc: once(verifyQc),
    verifyVotes,
    verifyTimeout: verifyTimeoutCertificate,
    proveBeacon: (address, height, previous) =>
      proveBeacon(seeds.get(toHex(address))!, { networkId: NETWORK_ID, height, previous }),
    hasValidBeaconProof,
    prove: (address, input) => vrfProve(seeds.get(toHex(address))!, input),
    draw: ({ publicKey }, input, proof) => vrfVerify(publicKey, input, proof),
  };
}

/** A model beacon is one of this many values, because each needs a curve point. */
const BEACON_VALUES = 64;

/** Signatures by a keyed hash. They are unforgeable within the simulation, and a hundred times faster. */
export function modelKeys(count: number, membership: Membership = {}): Keys {
  const { all, validators, seeds } = members(count, membership);
  const signatureOf = (address: Uint8Array, bytes: Uint8Array): Uint8Array =>
    Uint8Array.from(hash('sha512', Buffer.concat([seeds.get(toHex(address)) ?? NOBODY, bytes]), 'buffer'));
  const isValid = (address: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean =>
    equalBytes(signatureOf(address, bytes), signature);
  // The core derives the beacon from the proof, so it must decode: a curve point, 16 bytes of challenge, and a scalar.
  const beaconProof: Keys['proveBeacon'] = (address, height, previous) => {
    const proof = new Uint8Array(VRF_PROOF_BYTES);
    const signature = signatureOf(address, Buffer.concat([Buffer.from(`beacon ${height}`), previous]));
    proof.set(keysOf(BEACON_VALUES).validators.list[signature[0]! % BEACON_VALUES]!.publicKey);
    proof.set(signature.subarray(0, 16), 32);
    return proof;
  };
  return {
    validators,
    all,
    sign: signatureOf,
    verify: isValid,
    verifyQc: once((qc, set, networkId) => {
      const signers = new Set(qc.signatures.map(({ address }) => toHex(address)));
      const areKnown = qc.signatures.every(({ address }) => set.byAddress(toHex(address)) !== undefined);
      const enough = signers.size === qc.signatures.length && isQuorumOf(set, qc.signatures);
      if (!areKnown || !enough) throw new CodedError('QC_TOO_FEW_SIGNERS', 'invalid certificate');
      if (!signaturesFit(qc, set, networkId, isValid)) throw new CodedError('QC_SIGNATURE_INVALID', 'forged');
    }),
    verifyVotes(votes, set, networkId) {
      if (!signaturesFit(votes, set, networkId, isValid)) throw new CodedError('QC_SIGNATURE_INVALID', 'forged');
    },
    proveBeacon: beaconProof,
    hasValidBeaconProof: ({ beacon, proposerAddress, height }) =>
      beacon === undefined || equalBytes(beacon.proof, beaconProof(proposerAddress, height, beacon.previous)),
    verifyTimeout(certificate, set, networkId) {
      const fit = certificate.entries.every(({ address, justifyHash, signature }) =>
        isValid(address, roundSignBytes(certificate, { justifyHash }, networkId), signature),
      );
      if (!isQuorumOf(set, certificate.entries)) throw new CodedError('TIMEOUT_TOO_FEW_SIGNERS', 'invalid certificate');
      if (!fit) throw new CodedError('TIMEOUT_SIGNATURE_INVALID', 'forged');
    },
    prove: (address, input) => {
      const output = signatureOf(address, input);
      return Uint8Array.from([...output, ...output.subarray(0, VRF_PROOF_BYTES - output.length)]);
    },
    draw: ({ address }, input, proof) => {
      const output = proof.slice(0, 64);
      return isValid(address, input, output) ? output : null;
    },
  };
}

const NOBODY = new Uint8Array(32);

/** Caches valid certificates. All nodes of a world share the same objects. */
function once(check: Rules['verifyQc']): Rules['verifyQc'] {
  const valid = new WeakMap<QuorumCertificate, string>();
  return (qc, set, networkId, known) => {
    const members = nameOf(set);
    if (valid.get(qc) === members) return;
    check(qc, set, networkId, known);
    valid.set(qc, members);
  };
}

/** A cache key that is equal for sets with the same members, since each node has its own set objects. */
const nameOf = memoize((set: ValidatorSet) =>
  set.list.map(({ address, power }) => `${toHex(address)} ${power}`).join(),
);

/** True if every signature in the certificate is a known validator's. Says nothing about how many there are. */
export function signaturesFit(
  qc: QuorumCertificate,
  set: ValidatorSet,
  networkId: string,
  isValid: Keys['verify'],
): boolean {
  const bytes = voteSignBytes({ networkId, ...qc });
  return qc.signatures.every(
    ({ address, signature }) => set.byAddress(toHex(address)) !== undefined && isValid(address, bytes, signature),
  );
}

const readQc = memoize(decodeQc);

export function rulesWith(keys: Keys, changes: Partial<Rules> = {}): Rules {
  const { verifyQc, verifyTimeout, draw } = keys;
  return { ...hotpokt, decodeQc: readQc, verifyQc, verifyTimeout, draw, ...changes };
}

/** The check that a node's shell makes before the core sees a message: one of these validators signed it. */
export function authenticator(keys: Keys): (validators: ValidatorSet, message: ConsensusMessage) => boolean {
  const isSigned = memoize(
    (message: ConsensusMessage) =>
      encodedSize(message) > 0 && keys.verify(message.address, consensusSignBytes(message), message.signature),
  );
  return (validators, message) => validators.byAddress(hexOf(message.address)) !== undefined && isSigned(message);
}

/** Messages travel as objects here. One without an encoding has size 0, and could not travel. */
export const encodedSize = memoize((message: ConsensusMessage): number => {
  try {
    return encodeConsensusMessage(message).length;
  } catch {
    return 0;
  }
});
