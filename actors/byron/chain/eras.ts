const ERAS = ['Byron', 'Shelley', 'Allegra', 'Mary', 'Alonzo', 'Babbage', 'Conway', 'Dijkstra'];
/** The largest kind that fits the one-byte CBOR form. */
const KIND_MAX = 23;
const PAIR = 0x82;
const SHORT_ARRAY_MAX = 0x97;

/** @param index 0 is Byron */
export function eraName(index: number): string {
  return ERAS[index] ?? 'unknown';
}

/**
 * The era of a stored block after Byron, recognized by its first four bytes. Such a block has a kind of 2 or more and a
 * header of two parts. A Byron header has five, so a Byron block with a corrupt kind is not mistaken for one.
 */
export function laterEraOf([wrapper, kind = 0, block = 0, header]: Uint8Array): string | undefined {
  const isBlock = wrapper === PAIR && block >= PAIR && block <= SHORT_ARRAY_MAX && header === PAIR;
  return isBlock && kind >= 2 && kind <= KIND_MAX ? eraName(kind - 1) : undefined;
}
