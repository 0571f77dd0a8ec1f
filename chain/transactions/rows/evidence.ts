import { MESSAGE_VOTE } from '../../consensus/consensus.ts';
import { stepName } from '../../consensus/step-name.ts';
import { check } from '../../encoding/canonical.ts';
import { toHex } from '../../encoding/hex.ts';
import {
  MessageDoubleSignSchema,
  MessageFalseCheckpointSchema,
  type Statement as WireStatement,
} from '../../gen/message_pb.ts';
import { findVoteProblem, readCheckpointVote } from '../../ibc/checkpoint-vote.ts';
import type { CheckpointVote } from '../../ibc/vote-types.ts';
import { type Evidence, findEvidenceProblem, type Statement } from '../evidence.ts';
import { keepsPowers, rowsOf } from './row.ts';

/** Proves that a validator signed two conflicting messages. It has no signature and no fee. */
export interface MessageDoubleSign extends Evidence {
  type: 'utility.MessageDoubleSign';
}

/** Proves that a validator signed a false IBC checkpoint. It has no signature and no fee. */
export interface MessageFalseCheckpoint {
  type: 'utility.MessageFalseCheckpoint';
  vote: CheckpointVote;
}

export type EvidenceMessage = MessageDoubleSign | MessageFalseCheckpoint;

const row = rowsOf<EvidenceMessage>();

const evidence = {
  kind: 'evidence',
  signer: () => null,
  fee: () => null,
  weight: () => 10,
  // A slash does change powers. But if evidence could be held, an offender would escape by stopping another validator.
  powerChanges: keepsPowers,
  growth: 'none',
  canFreeState: false,
  isSelfFunded: false,
} as const;

const falseCheckpoint = row('utility.MessageFalseCheckpoint', MessageFalseCheckpointSchema, {
  ...evidence,
  reads: ({ vote }) => ({ bonds: [vote.address] }),
  requires: 'ibc',
  recipient: ({ vote }) => vote.address,
  json: ({ vote }) => voteJson(vote),
  wire: ({ vote }) => ({ vote }),
  read({ vote }) {
    check(vote !== undefined, 'TX_EVIDENCE_INVALID', 'invalid evidence: the vote is missing');
    return { vote: readCheckpointVote(vote) };
  },
  check({ vote }: MessageFalseCheckpoint) {
    const problem = findVoteProblem(vote);
    check(problem === null, 'TX_EVIDENCE_INVALID', `invalid evidence: ${problem}`);
  },
});

const doubleSign = row('utility.MessageDoubleSign', MessageDoubleSignSchema, {
  ...evidence,
  requires: 'nothing',
  reads: ({ address }) => ({ bonds: [address] }),
  recipient: ({ address }) => address,
  json: evidenceJson,
  wire: ({ first, second, address }) => ({ first, second, address }),
  read: ({ first, second, address }) => ({ first: readStatement(first), second: readStatement(second), address }),
  check(message) {
    const problem = findEvidenceProblem(message);
    check(problem === null, 'TX_EVIDENCE_INVALID', `invalid evidence: ${problem}`);
  },
});

export const EVIDENCE_ROWS = [falseCheckpoint, doubleSign];

function voteJson({ address, height, round, headerHash, signature }: CheckpointVote) {
  return { address: toHex(address), height, round, header_hash: toHex(headerHash), signature: toHex(signature) };
}

function evidenceJson({ address, first, second }: Evidence) {
  const { type, height, round, step } = first;
  const shown = ({ blockHash, justifyHash, signature }: Statement) => ({
    block: toHex(blockHash),
    justify_hash: toHex(justifyHash),
    signature: toHex(signature),
  });
  return {
    address: toHex(address),
    type: type === MESSAGE_VOTE ? ('VOTE' as const) : ('PROPOSE' as const),
    height,
    round,
    step: stepName(step),
    first: shown(first),
    second: shown(second),
  };
}

/** A missing statement becomes one that fails validation. */
function readStatement(wire: WireStatement | undefined): Statement {
  const { type, height, round, step, blockHash, justifyHash, signature } = wire ?? {
    type: 0,
    height: 0n,
    round: 0,
    step: 0,
    blockHash: new Uint8Array(),
    justifyHash: new Uint8Array(),
    signature: new Uint8Array(),
  };
  return { type, height, round, step, blockHash, justifyHash, signature };
}
