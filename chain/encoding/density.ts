import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

/** The densest honest input, a header with 999 of 1,000 validators absent, has 19 bytes for each entry. */
const MIN_BYTES_PER_ENTRY = 16;
/** For the fixed parts of a short message. */
const FREE_ENTRIES = 16;

/**
 * True if the bytes have few nested messages and list items for their size. Decoding costs by these entries, and an
 * empty one takes only two bytes, so a large input could otherwise keep a node busy for seconds. This check stops at
 * the limit. Also false for unknown, misplaced or truncated fields. The schema must have no fixed-width numbers or
 * maps.
 */
export function isSparse(schema: DescMessage, bytes: Uint8Array): boolean {
  let entriesLeft = FREE_ENTRIES + Math.floor(bytes.length / MIN_BYTES_PER_ENTRY);
  const scan = ({ fields }: DescMessage, content: Uint8Array): boolean => {
    const reader = new BinaryReader(content);
    let last = 0;
    while (reader.pos < reader.len) {
      const [number, wireType] = reader.tag();
      const field = fields.find((one) => one.number === number);
      // The decoder reads a field by its declared type, so with another wire type it would see other entries.
      if (field === undefined || wireType !== wireTypeOf(field)) return false;
      const isList = field.fieldKind === 'list';
      if (number < last || (number === last && !isList)) return false;
      last = number;
      if ((isList || field.message) && --entriesLeft < 0) return false;
      if (!field.message) reader.skip(wireType);
      else if (!scan(field.message, reader.bytes())) return false;
    }
    return true;
  };
  try {
    return scan(schema, bytes);
  } catch {
    return false;
  }
}

function wireTypeOf({ fieldKind, message, scalar }: DescField): WireType {
  const isDelimited = fieldKind === 'list' || message || scalar === ScalarType.STRING || scalar === ScalarType.BYTES;
  return isDelimited ? WireType.LengthDelimited : WireType.Varint;
}
