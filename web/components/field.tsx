import { formatNsTime, formatNumber } from '../text/format.ts';
import { fieldName } from '../text/message.ts';
import { Properties } from './properties.tsx';
import { Address, Amount, ChainText, Hex } from './values.tsx';

/** Free text, even if it looks like an address or a hash of this chain. */
const TEXT_FIELDS = ['service_url', 'name', 'receiver', 'memo'];

/**
 * The value of a field of any message type.
 * @param denom the token of the message's amount
 */
export function Field({ name, value, denom }: { name: string; value: unknown; denom?: string | undefined }) {
  if (name === 'amount' && typeof value === 'string') return <Amount value={value} denom={denom} />;
  if (name === 'timeout_ns' && typeof value === 'string') return <>{formatNsTime(value)}</>;
  if (Array.isArray(value)) return <ChainText value={value.map(formatItem).join(', ')} />;
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value);
    const own = 'denom' in value ? String(value.denom) : undefined;
    return (
      <Properties
        entries={fields.map(([name, one]) => [
          fieldName(name),
          <Field key={name} name={name} value={one} denom={own} />,
        ])}
      />
    );
  }
  if (typeof value === 'number') return <>{formatNumber(value)}</>;
  const text = String(value ?? 'none');
  if (TEXT_FIELDS.includes(name)) return <ChainText value={text} />;
  if (/^[0-9a-f]{40}$/.test(text)) return <Address value={text} isWhole />;
  if (/^[0-9a-f]{64,}$/.test(text)) return <Hex value={text} what={fieldName(name).toLowerCase()} isWhole />;
  return <ChainText value={text} />;
}

/** An item with several fields, such as a method and its price, is shown as `name = value`. */
function formatItem(item: unknown): string {
  return typeof item === 'object' && item !== null ? Object.values(item).join(' = ') : String(item);
}
