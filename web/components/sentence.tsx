import type { TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { formatAmount } from '../data/network-text.ts';
import { toHref } from '../data/route.ts';
import { formatNumber, shortenHex } from '../text/format.ts';
import type { Part } from '../text/sentence/parts.ts';
import { type Outcome, sentenceOf } from '../text/sentence/sentence.ts';
import { ParameterValue } from './governance/parameter.tsx';
import { Address, ChainText } from './values.tsx';

interface SentenceProps extends Outcome {
  /** For a `Message`, this is `{ type: message.type, fields: messageJson(message) }`. */
  readonly message: TypedMessageJson;
  /** Shows addresses unshortened, for a reader who must check them. */
  readonly isWhole?: boolean;
}

/** What a message did, failed to do, or will do. */
export function Sentence({ message, isWhole = false, ...outcome }: SentenceProps) {
  return <span class="sentence">{sentenceOf(message, outcome).map((part) => renderPart(part, isWhole))}</span>;
}

function renderPart(part: Part, isWhole: boolean) {
  if (typeof part === 'string') return part;
  switch (part.kind) {
    case 'address':
      return <Address value={part.hex} isWhole={isWhole} />;
    case 'amount':
      // Only a voucher's own chain knows its decimals.
      return part.denom === 'upokt' ? (
        <strong>{formatAmount(part.amount)}</strong>
      ) : (
        <strong title={part.denom}>
          {formatNumber(BigInt(part.amount))} {shortenHex(part.denom)}
        </strong>
      );
    case 'text':
      return <ChainText value={part.text} />;
    case 'referendum':
      return <a href={toHref('referendum', part.id)}>referendum {part.id}</a>;
    case 'parameter':
      return (
        <strong>
          <ParameterValue name={part.name} value={part.value} intervalMs={undefined} />
        </strong>
      );
  }
}
