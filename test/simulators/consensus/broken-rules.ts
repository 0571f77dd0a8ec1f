import { fromBinary } from '@bufbuild/protobuf';
import type { Rules, VerifiedQc } from '#actors/pocket/consensus/core/rules.ts';
import { checkRequest } from '#actors/pocket/signer/core/request.ts';
import { decide, type SafetyState } from '#actors/pocket/signer/core/rules.ts';
import type { SignRequest } from '#actors/pocket/signer/protocol.ts';
import { decodeQc, encodeQc, MESSAGE_VOTE, type QuorumCertificate, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { QuorumCertificateSchema } from '#chain/gen/consensus_pb.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { memoize } from '../kit/memoize.ts';
import type { Fault } from './faults/faults.ts';
import { type Keys, signaturesFit } from './node/keys.ts';
import { type SignerModel, safeSigner, verifyJustify } from './node/signer.ts';

/** A known bug in the core's rules, and in the signer's if it enforces the same rule. */
export interface BrokenRules {
  /** A description for --help. */
  readonly mistake: string;
  /** The faults that expose it. They are the default of --faults. */
  readonly shownBy: readonly Fault[];
  rules(keys: Keys): Partial<Rules>;
  /** @param rules the core's rules, including the bug */
  signer(rules: Rules): SignerModel;
}

export type BrokenRulesName = 'inverted-unlock' | 'unverified-highqc' | 'duplicate-signers' | 'vote-before-persist';

/** Classic BFT bugs. The simulator must catch each of them. */
export const brokenRules: Readonly<Record<BrokenRulesName, BrokenRules>> = {
  'inverted-unlock': {
    mistake: 'a lock is released by an older certificate instead of a newer one',
    shownBy: ['lie', 'siege', 'partition'],
    rules: () => ({ mayPrepare: unlocksBackwards }),
    signer: unlockingSigner,
  },
  'unverified-highqc': {
    mistake: 'the signatures of a prepareQC are not verified',
    shownBy: ['forge', 'siege', 'partition'],
    rules: (keys) => ({
      verifyQc(qc, validators, networkId) {
        if (qc.step !== STEP_PREPARE) keys.verifyQc(qc, validators, networkId);
      },
    }),
    signer: safeSigner,
  },
  'duplicate-signers': {
    mistake: 'a certificate counts signatures instead of distinct signers',
    shownBy: ['forge', 'loss', 'delay'],
    rules: (keys) => ({
      decodeQc: readLoosely,
      verifyQc(qc, validators, networkId) {
        const power = qc.signatures.reduce(
          (sum, { address }) => sum + (validators.byAddress(toHex(address))?.power ?? 0n),
          0n,
        );
        if (3n * power <= 2n * validators.totalPower || !signaturesFit(qc, validators, networkId, keys.verify))
          throw new CodedError('QC_TOO_FEW_SIGNERS', 'invalid certificate');
      },
    }),
    signer: countingSigner,
  },
  'vote-before-persist': {
    mistake: 'a signature is released before its record is on disk',
    shownBy: ['power', 'crash', 'loss', 'delay'],
    rules: () => ({}),
    signer: (rules) => ({ ...safeSigner(rules), persistsFirst: false }),
  },
};

function unlocksBackwards(locked: VerifiedQc | null, blockHash: Uint8Array, justify: VerifiedQc | null): boolean {
  if (locked === null || equalBytes(locked.qc.blockHash, blockHash)) return true;
  return justify !== null && justify.qc.round < locked.qc.round && equalBytes(justify.qc.blockHash, blockHash);
}

/** A signer with the same bug. When it would release a lock, it calls the real rules without the lock. */
function unlockingSigner(rules: Rules): SignerModel {
  const safe = safeSigner(rules);
  return {
    ...safe,
    decide(state, request, bytes, chain) {
      const { lockedQc } = state;
      const votesToPrepare = request.type === MESSAGE_VOTE && request.step === STEP_PREPARE;
      if (!lockedQc || !votesToPrepare || !request.blockHash || state.height !== request.height) {
        return safe.decide(state, request, bytes, chain);
      }
      const justify = request.justify ? { qc: rules.decodeQc(request.justify), bytes: request.justify } : null;
      if (!unlocksBackwards({ qc: decodeQc(lockedQc), bytes: lockedQc }, request.blockHash, justify)) {
        throw new CodedError('SIGN_LOCKED', 'the lock holds');
      }
      const decision = safe.decide({ ...state, lockedQc: null }, request, bytes, chain);
      if (decision.kind === 'repeat') return decision;
      return { kind: 'sign', next: (signature) => ({ ...decision.next(signature), lockedQc }) };
    },
  };
}

/** Decodes a certificate without rejecting duplicate signers. */
const readLoosely = memoize((bytes: Uint8Array): QuorumCertificate => {
  const { height, round, step, blockHash, thresholdSignature } = fromBinary(QuorumCertificateSchema, bytes);
  const signatures = (thresholdSignature?.signatures ?? []).map(({ address, signature }) => ({
    address: fromHex(address),
    signature,
  }));
  return { height, round, step, blockHash, signatures };
});

/** The real signer rejects duplicate signers, so this one checks a deduplicated QC and records the original. */
function countingSigner(rules: Rules): SignerModel {
  return {
    persistsFirst: true,
    decide(state, request, bytes, chain) {
      const { justify } = request;
      verifyJustify(rules, request, chain);
      const shown = checkRequest({ ...request, justify: justify && deduplicate(justify) });
      const decision = decide(
        { ...state, lockedQc: state.lockedQc && deduplicate(state.lockedQc) },
        shown,
        sha256(bytes),
      );
      if (decision.kind === 'repeat') return decision;
      return {
        kind: 'sign',
        next: (signature) => withOriginalQcs(state, request, decision.next(signature), shown.justify),
      };
    },
  };
}

function withOriginalQcs(
  before: SafetyState,
  request: SignRequest,
  after: SafetyState,
  shown: Uint8Array | null,
): SafetyState {
  const original = (qc: Uint8Array | null, earlier: Uint8Array | null) => {
    if (qc === null) return null;
    return shown && qc === shown ? request.justify : earlier;
  };
  const prepareQc = original(after.prepareQc, before.prepareQc);
  return { ...after, prepareQc, lockedQc: original(after.lockedQc, before.lockedQc) };
}

function deduplicate(bytes: Uint8Array): Uint8Array {
  const qc = readLoosely(bytes);
  const signatures = [...new Map(qc.signatures.map((one) => [toHex(one.address), one])).values()];
  return signatures.length === qc.signatures.length ? bytes : encodeQc({ ...qc, signatures });
}

export const RULES: readonly BrokenRulesName[] = Object.keys(brokenRules) as BrokenRulesName[];
