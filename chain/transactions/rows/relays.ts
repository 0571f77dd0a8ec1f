import { VRF_PROOF_BYTES } from '../../consensus/ecvrf.ts';
import { check } from '../../encoding/canonical.ts';
import { toHex } from '../../encoding/hex.ts';
import {
  MessageClaimSchema,
  MessageDelegateSchema,
  MessageProofSchema,
  MessageUndelegateSchema,
} from '../../gen/message_pb.ts';
import { ACTOR_APP, ACTOR_SERVICER } from '../../state/actor.ts';
import { CLAIM_ROOT_BYTES, type ClaimId, claimIdOf } from '../../state/relays/claim.ts';
import { bySigner, checkAddress, checkOnClaim, keepsPowers, RECORD_GROWTH, rowsOf, sameFields } from './row.ts';
import type { MessageTraits, Reads } from './traits.ts';

interface MessageOnGateway<T extends string> {
  type: T;
  /** 20 bytes. */
  application: Uint8Array;
  /** Any address. */
  gateway: Uint8Array;
  /** Operator or output of the application. */
  signer: Uint8Array;
}
/** Lets a gateway sign relays for an application, from the next session on. */
export type MessageDelegate = MessageOnGateway<'utility.MessageDelegate'>;
export type MessageUndelegate = MessageOnGateway<'utility.MessageUndelegate'>;

/** Claims the relays that a servicer has served in a session. */
export interface MessageClaim extends ClaimId {
  type: 'utility.MessageClaim';
  /** As in Claim. */
  root: Uint8Array;
  /** Operator or output of the servicer. */
  signer: Uint8Array;
}

/** Proves the selected relay of a claim. */
export interface MessageProof extends ClaimId {
  type: 'utility.MessageProof';
  /** Shows the servicer's secret for the session. Absent if every relay counts. */
  vrfProof?: Uint8Array;
  /** Canonical CountedRelay. */
  record: Uint8Array;
  /** From the relay to the root of the claim. */
  path: TriePath;
  /** Operator or output of the servicer. */
  signer: Uint8Array;
}

/** A compact Merkle path. Set bits in the mask stand for empty subtrees, whose side nodes are left out. */
interface TriePath {
  sideNodes: Uint8Array[];
  bitMask: Uint8Array;
  numSideNodes: number;
}

const row = rowsOf<MessageDelegate | MessageUndelegate | MessageClaim | MessageProof>();

type OnGateway = Omit<MessageDelegate, 'type'>;

const onGateway = {
  kind: 'relayTerms' as const,
  signer: bySigner,
  reads: ({ application }: OnGateway) => ({ actors: [{ type: ACTOR_APP, address: application }] }),
  requires: 'relays' as const,
  weight: () => 2,
  powerChanges: keepsPowers,
  isSelfFunded: false,
  json: ({ application, gateway, signer }: OnGateway) => ({
    application: toHex(application),
    gateway: toHex(gateway),
    signer: toHex(signer),
  }),
  ...sameFields(({ application, gateway, signer }: OnGateway) => ({ application, gateway, signer })),
  check({ application, gateway, signer }: OnGateway): void {
    checkAddress('application', application);
    checkAddress('gateway', gateway);
    checkAddress('signer', signer);
  },
};

/** What claims, reports and their proofs share. They expire, so they pay for no growth. */
export const SUBMISSION: { kind: 'submission' } & Pick<
  MessageTraits<{ signer: Uint8Array }, never>,
  'signer' | 'powerChanges' | 'growth' | 'canFreeState' | 'isSelfFunded'
> = {
  kind: 'submission',
  signer: bySigner,
  powerChanges: keepsPowers,
  growth: 'none',
  canFreeState: false,
  isSelfFunded: true,
};

const claim = row('utility.MessageClaim', MessageClaimSchema, {
  ...SUBMISSION,
  reads: claimReads,
  requires: 'relays',
  fee: () => 'message_claim_fee',
  weight: () => 5,
  json: (message) => ({ ...claimIdJson(message), root: toHex(message.root), signer: toHex(message.signer) }),
  wire: ({ type: _, ...fields }) => fields,
  read: ({ servicer, application, service, sessionHeight, root, signer }) => ({
    servicer,
    application,
    service,
    sessionHeight,
    root,
    signer,
  }),
  check(message) {
    checkOnClaim(message);
    const { length } = message.root;
    check(length === CLAIM_ROOT_BYTES, 'TX_CLAIM_INVALID', `the root of a claim has ${CLAIM_ROOT_BYTES} bytes`, {
      bytes: length,
    });
  },
});

const proof = row('utility.MessageProof', MessageProofSchema, {
  ...SUBMISSION,
  reads: claimReads,
  requires: 'relays',
  fieldsRequire: ({ vrfProof }) => (vrfProof ? [{ rule: 'relayMining', what: 'A VRF proof' }] : []),
  fee: () => 'message_proof_fee',
  weight: () => 16,
  json: (message) => ({ ...claimIdJson(message), record: toHex(message.record), signer: toHex(message.signer) }),
  wire: ({ type: _, ...fields }) => fields,
  read: ({ vrfProof, record, path, signer, ...id }) => {
    check(path?.nonMembershipLeaf.length === 0, 'TX_CLAIM_INVALID', 'the path must be a membership proof');
    const { sideNodes, bitMask, numSideNodes } = path;
    return {
      ...claimIdOf(id),
      record,
      signer,
      ...(vrfProof.length === 0 ? {} : { vrfProof }),
      path: { sideNodes, bitMask, numSideNodes },
    };
  },
  check(message) {
    checkOnClaim(message);
    const bytes = message.vrfProof?.length ?? VRF_PROOF_BYTES;
    check(bytes === VRF_PROOF_BYTES, 'TX_CLAIM_INVALID', `vrf_proof must be empty or ${VRF_PROOF_BYTES} bytes`);
  },
});

export const DELEGATION_ROWS = [
  row('utility.MessageDelegate', MessageDelegateSchema, {
    ...onGateway,
    fee: () => 'message_delegate_fee',
    growth: RECORD_GROWTH,
    canFreeState: false,
  }),
  row('utility.MessageUndelegate', MessageUndelegateSchema, {
    ...onGateway,
    fee: () => 'message_undelegate_fee',
    growth: RECORD_GROWTH,
    canFreeState: true,
  }),
];
export const CLAIM_ROWS = [claim, proof];

function claimReads(id: ClaimId): Partial<Reads> {
  const actors = [
    { type: ACTOR_APP, address: id.application },
    { type: ACTOR_SERVICER, address: id.servicer },
  ];
  return { actors, claims: [claimIdOf(id)] };
}

function claimIdJson({ servicer, application, service, sessionHeight }: ClaimId) {
  return { servicer: toHex(servicer), application: toHex(application), service, session_height: sessionHeight };
}
