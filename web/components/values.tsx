import { nowMs } from '../data/live.ts';
import { toHref } from '../data/route.ts';
import {
  escapeInvisible,
  formatAge,
  formatDateTime,
  formatNumber,
  formatPokt,
  shortenHex,
  UNKNOWN,
} from '../text/format.ts';
import { Copy } from './copy.tsx';

interface HexProps {
  readonly value: string;
  /** Label for the copy button. */
  readonly what: string;
  /** The view to link to. */
  readonly view?: string;
  /** Shows the value unshortened. */
  readonly isWhole?: boolean;
}

/** A hash, key or address. */
export function Hex({ value, what, view, isWhole = false }: HexProps) {
  if (value === '') return <span class="soft">{UNKNOWN}</span>;
  const text = isWhole ? value : shortenHex(value);
  return (
    <span class={isWhole ? 'hex whole' : 'hex'}>
      {view === undefined ? (
        <code title={value}>{text}</code>
      ) : (
        <a href={toHref(view, value)} title={value}>
          <code>{text}</code>
        </a>
      )}
      <Copy value={value} what={what} />
    </span>
  );
}

export function Address({ value, isWhole }: { value: string; isWhole?: boolean }) {
  return <Hex value={value} what="address" view="account" isWhole={isWhole ?? false} />;
}

/** Text that a user wrote into the chain. It is never markup or a link, and cannot affect the text around it. */
export function ChainText({ value }: { value: string }) {
  return <bdi class="written">{escapeInvisible(value)}</bdi>;
}

export function Height({ value }: { value: number | bigint }) {
  return (
    <a class="number" href={toHref('block', value)}>
      {formatNumber(value)}
    </a>
  );
}

/**
 * uPOKT is shown as POKT. A voucher is shown in its smallest unit, because only its own chain knows its decimals.
 * @param value as returned by the API. This is what is copied, because commands take the smallest unit
 */
export function Amount({ value, denom = 'upokt' }: { value: string; denom?: string | undefined }) {
  const isNative = denom === 'upokt';
  const text = isNative ? formatPokt(value) : formatNumber(BigInt(value));
  return (
    <span class="amount number" style={{ '--characters': text.length }}>
      {text} {isNative ? <small>POKT</small> : <small title={denom}>{shortenHex(denom)}</small>}
      <Copy value={value} what={isNative ? 'amount in uPOKT' : 'amount'} />
    </span>
  );
}

/** A relative time, with the exact time as its tooltip. */
export function Time({ atMs, isWhole = false }: { atMs: number; isWhole?: boolean }) {
  const exact = formatDateTime(atMs);
  const since = formatAge(atMs, nowMs.value);
  return (
    <time class="number" dateTime={new Date(atMs).toISOString()} title={exact}>
      {isWhole ? `${exact} (${since})` : since}
    </time>
  );
}
