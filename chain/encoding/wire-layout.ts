import { create, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';

/** The field encodings that the fast path supports: those used by transactions, blocks and the state. */
type WireKind = 'bool' | 'uint32' | 'int32' | 'uint64' | 'int64' | 'string' | 'bytes' | 'message';

export interface WireField {
  /** The tag byte: field number and wire type. */
  readonly tag: number;
  /** Property of the message. */
  readonly name: string;
  readonly kind: WireKind;
  /** A list has its tag before each entry. */
  readonly isList: boolean;
  /** The property of the `oneof` that it is a case of. */
  readonly oneof: string | null;
  /** The layout of a nested message. Null for a case of a `oneof` that only the general codec supports. */
  readonly layout: WireLayout | null;
  /** The last string read from this field. Type names and network IDs repeat, so the string is reused. */
  lastText: string;
}

/** The parts of a schema that the reader and writer need. */
export interface WireLayout {
  /** In the order of their numbers. */
  readonly fields: readonly WireField[];
  /** By tag. */
  readonly byTag: readonly (WireField | undefined)[];
  /** The default value of every field except lists. Setting an existing property is faster than adding one. */
  readonly zero: Readonly<Record<string, unknown>>;
  readonly lists: readonly string[];
}

const KINDS: { readonly [type in ScalarType]?: WireKind } = {
  [ScalarType.BOOL]: 'bool',
  [ScalarType.UINT32]: 'uint32',
  [ScalarType.INT32]: 'int32',
  [ScalarType.UINT64]: 'uint64',
  [ScalarType.INT64]: 'int64',
  [ScalarType.STRING]: 'string',
  [ScalarType.BYTES]: 'bytes',
};
/** Higher field numbers need a tag of more than one byte. */
const MAX_FIELD_NUMBER = 15;

const layouts = new WeakMap<DescMessage, WireLayout | { readonly unsupported: true }>();

/** The layout of a schema, or null if it has a field that only the general codec supports. */
export function wireLayout(schema: DescMessage): WireLayout | null {
  let layout = layouts.get(schema);
  if (!layout) {
    layout = layoutOf(schema) ?? { unsupported: true };
    layouts.set(schema, layout);
  }
  return 'unsupported' in layout ? null : layout;
}

function layoutOf(schema: DescMessage): WireLayout | null {
  const fields: WireField[] = [];
  for (const field of [...schema.fields].sort((a, b) => a.number - b.number)) {
    const known = fieldOf(field);
    if (!known) return null;
    fields.push(known);
  }
  const byTag: (WireField | undefined)[] = new Array(128).fill(undefined);
  for (const field of fields) if (field.kind !== 'message' || field.layout !== null) byTag[field.tag] = field;
  const lists = fields.filter(({ isList }) => isList).map(({ name }) => name);
  const absent = Object.fromEntries(fields.map(({ name, oneof }) => [oneof ?? name, undefined]));
  return { fields, byTag, zero: { ...absent, ...create(schema) }, lists };
}

function fieldOf(field: DescField): WireField | null {
  if (field.number > MAX_FIELD_NUMBER) return null;
  const [name, isList, oneof] = [field.localName, field.fieldKind === 'list', field.oneof?.localName ?? null];
  if (field.message) {
    const layout = field.fieldKind === 'map' ? null : wireLayout(field.message);
    if (layout === null && oneof === null) return null;
    return { tag: (field.number << 3) | 2, name, kind: 'message', isList, oneof, layout, lastText: '' };
  }
  const kind = (field.fieldKind === 'scalar' || isList) && field.scalar && KINDS[field.scalar];
  // A scalar of a `oneof` is written even if it has its default value.
  if (!kind || oneof !== null) return null;
  const isDelimited = kind === 'string' || kind === 'bytes';
  // Numbers of a list are packed.
  if (isList && !isDelimited) return null;
  return { tag: (field.number << 3) | (isDelimited ? 2 : 0), name, kind, isList, oneof, layout: null, lastText: '' };
}
