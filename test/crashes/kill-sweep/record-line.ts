/** Environment variable with the path of the observer's file. */
export const STATEMENTS_FILE = 'POTOROO_STATEMENTS';
/** Environment variable with the address of a validator whose blocks are recorded, but not passed to consensus. */
export const WITHHELD_PROPOSER = 'POTOROO_WITHHELD_PROPOSER';
/** Environment variable that is not empty if proposals wait at a `ProposalGate`. */
export const AWAITS_DOUBLE_SIGN = 'POTOROO_AWAITS_DOUBLE_SIGN';
/** Environment variable with the path of the victim's safety record. */
export const VICTIM_RECORD = 'POTOROO_VICTIM_RECORD';

/** A line of the observer's file: one message that one of its validators received. */
export interface RecordLine {
  /** The sender's hex address, as proven by the stream's certificate. */
  readonly sender: string;
  readonly type: number;
  /** A string, because it has 64 bits. */
  readonly height: string;
  readonly round: number;
  readonly step: number;
  /** The whole message in base64. The checker reads only this field. */
  readonly message: string;
  /** True if the victim signed it, and its safety record lacked it when it arrived. */
  readonly unrecorded?: boolean;
}

/** The last line of one of the observer's validators, which counts the messages that it did not record. */
export interface EndLine {
  readonly end: true;
  /** Messages that its p2p actor dropped because of a rate limit. */
  readonly dropped: number;
}

export type Line = RecordLine | EndLine;
