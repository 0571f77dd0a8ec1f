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

/** @param upokt as returned by the API. This is the value that is copied, because commands take uPOKT */
export function Amount({ upokt }: { upokt: string }) {
  const text = formatPokt(upokt);
  return (
    <span class="amount number" style={{ '--characters': text.length }}>
      {text} <small>POKT</small>
      <Copy value={upokt} what="amount in uPOKT" />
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
