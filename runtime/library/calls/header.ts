/** What the library sends beside a call's body. It travels in the trace text, so that a node's frames need no field for it. */
export interface Header {
  /** 0 if the call cannot be taken back. */
  readonly ticket: number;
  /** The hash of the key by which a pool chooses the instance, or NO_KEY. */
  readonly key: number;
  /** The actor on whose behalf a pool sends the call, or empty. */
  readonly origin: string;
  /** The program's own trace text. */
  readonly trace: string;
}

export const NO_KEY = 0;

const MARK = '\0';

export function writeHeader(ticket: number, key: number, origin: string, trace: string): string {
  const isPlain = ticket === 0 && key === NO_KEY && origin === '' && !trace.startsWith(MARK);
  return isPlain ? trace : `${MARK}${ticket} ${key} ${origin} ${trace}`;
}

export function readHeader(text: string): Header {
  if (!text.startsWith(MARK)) return { ticket: 0, key: NO_KEY, origin: '', trace: text };
  const keyAt = text.indexOf(' ') + 1;
  const originAt = text.indexOf(' ', keyAt) + 1;
  const traceAt = text.indexOf(' ', originAt) + 1;
  return {
    ticket: Number(text.slice(MARK.length, keyAt - 1)),
    key: Number(text.slice(keyAt, originAt - 1)),
    origin: text.slice(originAt, traceAt - 1),
    trace: text.slice(traceAt),
  };
}
