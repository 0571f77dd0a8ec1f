import type { Referendum } from '#api/routes/governance/referenda.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { mapOptions } from '#chain/state/delegation/vote-option.ts';
import { decodeReferendumRecord } from '#chain/state/referenda/referendum.ts';
import { referendumJson, type TallyJson } from '#chain/state/referenda/referendum-json.ts';
import { tallyOutcome } from '#chain/state/referenda/tally.ts';
import { decodeMessage, messageJson } from '#chain/transactions/message-codecs.ts';
import { invariant } from '#runtime/errors.ts';

/** A referendum as read from the database, with its running or final tally. */
export interface ReferendumRow extends TallyJson {
  readonly status: string;
  readonly closed_height: bigint | null;
  /** The canonical bytes of its value in the state. */
  readonly record: Uint8Array;
}

export function renderReferendum({ status, closed_height, record, ...tally }: ReferendumRow): Referendum {
  const referendum = decodeReferendumRecord(record);
  invariant(referendum.kind === 'referendum', 'referenda_at does not list the index');
  const { height, expiry_height, messages, result: _, ...terms } = referendumJson(referendum);
  const outcome = tallyOutcome({ ...mapOptions(tally, BigInt), total: BigInt(tally.total) }, referendum);
  return {
    ...terms,
    status,
    submit_height: height,
    last_height: expiry_height,
    ...(closed_height !== null && { closed_height: Number(closed_height) }),
    messages: messages.map((one) => ({
      ...one,
      message: messageJson(decodeMessage(one.message_type, fromHex(one.message_bytes))),
    })),
    tally: { ...tally, has_quorum: outcome !== 'no_quorum', passes: outcome === 'passed' },
  };
}
