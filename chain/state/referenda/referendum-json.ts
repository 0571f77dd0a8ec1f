import { toHex } from '../../encoding/hex.ts';
import { mapOptions } from '../delegation/vote-option.ts';
import {
  type Referendum,
  type ReferendumPeriod,
  type ReferendumRecord,
  referendumHeights,
  type Tally,
} from './referendum.ts';

/** Referenda as state proofs show them. `referendum-schema.ts` describes each field. */

export interface TallyJson {
  yes: string;
  no: string;
  abstain: string;
  total: string;
}

interface PeriodJson {
  id: number;
  height: number;
  validator_end_height: number;
  end_height: number;
  executable_height: number;
  expiry_height: number;
}

export interface ReferendumJson extends PeriodJson {
  submitter: string;
  deposit: string;
  title: string;
  messages: { message_type: string; message_bytes: string }[];
  quorum: number;
  threshold: number;
  result: TallyJson | null;
}

export interface ReferendumIndexJson {
  last_id: number;
  open: PeriodJson[];
}

export function tallyJson(tally: Tally): TallyJson {
  return { ...mapOptions(tally, String), total: String(tally.total) };
}

export function referendumJson(referendum: Referendum): ReferendumJson {
  const { submitter, deposit, title, messages, quorum, threshold, result } = referendum;
  return {
    ...periodJson(referendum),
    submitter: toHex(submitter),
    deposit: String(deposit),
    title,
    messages: messages.map(({ type, value }) => ({ message_type: type, message_bytes: toHex(value) })),
    quorum,
    threshold,
    result: result && tallyJson(result),
  };
}

export function referendumRecordJson(record: ReferendumRecord): ReferendumJson | ReferendumIndexJson {
  if (record.kind === 'referendum') return referendumJson(record);
  return { last_id: Number(record.lastId), open: record.open.map(periodJson) };
}

function periodJson(period: ReferendumPeriod): PeriodJson {
  const { validatorEnd, end, executable, expiry } = referendumHeights(period);
  return {
    id: Number(period.id),
    height: Number(period.height),
    validator_end_height: Number(validatorEnd),
    end_height: Number(end),
    executable_height: Number(executable),
    expiry_height: Number(expiry),
  };
}
