import { walletAddress } from '../data/connected.ts';
import { nameOf, rolesOf, statusOf } from '../data/labels.ts';
import { isSilent, nowMs, token } from '../data/live.ts';
import { formatAddress } from '../data/network-text.ts';
import { toHref } from '../data/route.ts';
import {
  escapeInvisible,
  formatAge,
  formatDateTime,
  formatNumber,
  formatPokt,
  shortenBech32,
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

interface AddressProps {
  /** In hex. */
  readonly value: string;
  readonly isWhole?: boolean;
  /** Replaces the roles and the name, in a list of validators. */
  readonly name?: string;
  /** Replaces a validator's status, where the caller has a later one or shows it itself. Empty for none. */
  readonly status?: string | undefined;
}

/** An address with its labels. Anyone can take any name, so a name never replaces the address. */
export function Address({ value, isWhole = false, name, status = statusOf(value) }: AddressProps) {
  if (value === '') return <span class="soft">{UNKNOWN}</span>;
  const text = formatAddress(value);
  const [roles, shownName] = name === undefined ? [rolesOf(value), nameOf(value)] : [[] as string[], name];
  return (
    <span class="named">
      <span class={isWhole || name ? 'labels' : 'labels brief'}>
        {value === walletAddress.value && <span class="tag you">You</span>}
        {roles.map((role) => (
          <span key={role} class="tag">
            {role}
          </span>
        ))}
        {shownName !== '' && <ChainText value={shownName} />}
        {status !== '' && <span class="tag warn">{status}</span>}
        {isSilent(value) && <span class="tag down">silent</span>}
      </span>
      <span class={isWhole ? 'hex whole' : 'hex'}>
        <a
          href={toHref(name !== undefined || roles.includes('validator') ? 'validator' : 'account', value)}
          title={text}
        >
          <code>{isWhole ? text : shortenBech32(text)}</code>
        </a>
        <Copy value={text} what="address" />
      </span>
    </span>
  );
}

/** The start of a memo, in a list. */
export function Memo({ value }: { value: string | null | undefined }) {
  if (!value) return null;
  return (
    <small class="excerpt" title={escapeInvisible(value)}>
      <span class="soft">Memo</span> <ChainText value={value} />
    </small>
  );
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
 * uPOKT is shown as whole tokens. A voucher is shown in its smallest unit, because only its own chain knows its decimals.
 * @param value as returned by the API. It is copied with its unit, which a command needs
 */
export function Amount({ value, denom = 'upokt' }: { value: string; denom?: string | undefined }) {
  const isNative = denom === 'upokt';
  const text = isNative ? formatPokt(value) : formatNumber(BigInt(value));
  // The decimals of a large amount matter least.
  const whole = isNative && /\d{10}/.test(value) ? formatNumber(BigInt(value.slice(0, -6))) : text;
  return (
    <span class="amount number" style={{ '--characters': text.length }}>
      {whole}
      {whole !== text && <span class="decimals">{text.slice(whole.length)}</span>}{' '}
      {isNative ? <small>{token.value}</small> : <small title={denom}>{shortenHex(denom)}</small>}
      <Copy
        value={isNative ? `${value}u${token.value.toLowerCase()}` : value}
        what={isNative ? `amount in u${token.value}` : 'amount'}
      />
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
