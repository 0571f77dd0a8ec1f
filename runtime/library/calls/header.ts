/** What the library sends beside a call's body. It travels in the trace text, so that a node's frames need no field for it. */
export interface Header {
  /** 0 if the call cannot be taken back. */
  readonly ticket: number;
  /** The hash of the key by which a pool chooses the instance, or NO_KEY. */
  readonly key: number;
  /** The actor on whose behalf a pool sends the call. Empty for the main thread, and for any other sender. */
  readonly origin: string;
  /** The program's own trace text. */
  readonly trace: string;
}

export const NO_KEY = 0;

/** The text is the mark, the ticket's digits, and the other fields unless they are empty. Short texts are much faster. */
const MARK = 0;
const DIGITS = 7;
const BASE = 128;
const LOW_DIGITS = BASE ** 4;

export function writeHeader(ticket: number, key: number, origin: string, trace: string): string {
  const isBare = key === NO_KEY && origin === '';
  if (ticket === 0 && isBare && trace.charCodeAt(0) !== MARK) return trace;
  const [high, low] = [Math.floor(ticket / LOW_DIGITS), ticket % LOW_DIGITS];
  const head = String.fromCharCode(
    MARK,
    high >> 14,
    (high >> 7) % BASE,
    high % BASE,
    low >> 21,
    (low >> 14) % BASE,
    (low >> 7) % BASE,
    low % BASE,
  );
  return isBare && trace === '' ? head : `${head}${key} ${origin} ${trace}`;
}

export function readHeader(text: string): Header {
  if (text.charCodeAt(0) !== MARK) return { ticket: 0, key: NO_KEY, origin: '', trace: text };
  let ticket = 0;
  for (let at = 1; at <= DIGITS; at++) ticket = ticket * BASE + text.charCodeAt(at);
  if (text.length === 1 + DIGITS) return { ticket, key: NO_KEY, origin: '', trace: '' };
  const [key, origin, ...trace] = text.slice(1 + DIGITS).split(' ');
  return { ticket, key: Number(key), origin: origin!, trace: trace.join(' ') };
}
