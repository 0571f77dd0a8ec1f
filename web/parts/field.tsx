import { formatNumber } from '../text/format.ts';
import { fieldName } from '../text/message.ts';
import { Facts } from './facts.tsx';
import { Address, Amount, ChainText, Hex } from './values.tsx';

/** The value of a field of any message type. */
export function Field({ name, value }: { name: string; value: unknown }) {
  if (name === 'amount' && typeof value === 'string') return <Amount upokt={value} />;
  if (Array.isArray(value)) return <ChainText value={value.map(formatItem).join(', ')} />;
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value);
    return (
      <Facts facts={fields.map(([name, one]) => [fieldName(name), <Field key={name} name={name} value={one} />])} />
    );
  }
  if (typeof value === 'number') return <>{formatNumber(value)}</>;
  const text = String(value);
  // A URL or a name is free text, even if it looks like an address.
  if (name === 'service_url' || name === 'name') return <ChainText value={text} />;
  if (/^[0-9a-f]{40}$/.test(text)) return <Address value={text} isWhole />;
  if (/^[0-9a-f]{64,}$/.test(text)) return <Hex value={text} what={fieldName(name).toLowerCase()} isWhole />;
  return <ChainText value={text} />;
}

/** An item with several fields, such as a method and its price, is shown as `name = value`. */
function formatItem(item: unknown): string {
  return typeof item === 'object' && item !== null ? Object.values(item).join(' = ') : String(item);
}
