/** Writes the tag and the length of a protobuf field of bytes. @returns the position of those bytes */
export function writeFieldHead(target: Uint8Array, start: number, tag: number, length: number): number {
  let at = start;
  let rest = length;
  target[at++] = tag;
  for (; rest >= 0x80; rest >>>= 7) target[at++] = (rest & 0x7f) | 0x80;
  target[at++] = rest;
  return at;
}
