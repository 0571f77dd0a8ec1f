import type { TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { formatBasisPoints, formatNsTime, formatNumber } from '../text/format.ts';
import { fieldName, messageName } from '../text/message.ts';
import { Deadline } from './deadline.tsx';
import { ParameterChange } from './governance/parameter.tsx';
import { Properties } from './properties.tsx';
import { Address, Amount, ChainText, Hex } from './values.tsx';

/** Free text, even if it looks like an address or a hash of this chain. */
const TEXT_FIELDS = ['service_url', 'name', 'receiver', 'memo', 'title', 'website'];

interface Nested {
  readonly message_type: string;
  readonly message: object;
}

/**
 * The value of a field of any message type.
 * @param denom the token of the message's amount
 */
export function Field({ name, value, denom }: { name: string; value: unknown; denom?: string | undefined }) {
  if (name === 'amount' && typeof value === 'string') return <Amount value={value} denom={denom} />;
  if (name === 'max_deposit' && typeof value === 'string') return <Amount value={value} />;
  if (name === 'commission' && typeof value === 'number') return <>{formatBasisPoints(value)}</>;
  if (name === 'timeout_ns' && typeof value === 'string') return <>{formatNsTime(value)}</>;
  if (Array.isArray(value) && value[0]?.message_type !== undefined) return <NestedMessages messages={value} />;
  if (Array.isArray(value)) return <ChainText value={value.map(formatItem).join(', ') || 'none'} />;
  if (typeof value === 'object' && value !== null) return <Fields value={value} />;
  if (name === 'height' && typeof value === 'number') return <Deadline height={value} />;
  if (typeof value === 'number') return <>{formatNumber(value)}</>;
  return <TextField name={name} text={String(value ?? 'none')} />;
}

function TextField({ name, text }: { name: string; text: string }) {
  if (TEXT_FIELDS.includes(name)) return <ChainText value={text} />;
  if (/^[0-9a-f]{40}$/.test(text)) return <Address value={text} isWhole />;
  if (/^[0-9a-f]{64,}$/.test(text)) return <Hex value={text} what={fieldName(name).toLowerCase()} isWhole />;
  return <ChainText value={text} />;
}

function Fields({ value }: { value: object }) {
  const fields = Object.entries(value).filter(
    ([field, one]) => field !== 'denom' || one !== 'upokt' || !('amount' in value),
  );
  const own = 'denom' in value ? String(value.denom) : undefined;
  return (
    <Properties
      entries={fields.map(([name, one]) => [fieldName(name), <Field key={name} name={name} value={one} denom={own} />])}
    />
  );
}

/** The fields of a message that a batch, a group or a referendum executes. */
export function NestedMessage({ message_type, message }: Nested) {
  const { type, fields } = { type: message_type, fields: message } as TypedMessageJson;
  return type === 'utility.MessageChangeParameter' ? <ParameterChange {...fields} /> : <Fields value={message} />;
}

/** The messages of a batch or a referendum. */
export function NestedMessages({ messages }: { messages: readonly Nested[] }) {
  return (
    <ol class="messages">
      {messages.map(({ message_type, message }, index) => (
        <li key={index}>
          <strong>{messageName(message_type)}</strong>
          <NestedMessage message_type={message_type} message={message} />
        </li>
      ))}
    </ol>
  );
}

/** An item with several fields, such as a method and its price, is shown as `name = value`. */
function formatItem(item: unknown): string {
  return typeof item === 'object' && item !== null ? Object.values(item).join(' = ') : String(item);
}
