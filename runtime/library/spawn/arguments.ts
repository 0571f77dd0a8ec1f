/** A method's arguments on their way to its thread. Signals and handles are no data, so they are replaced. */
import { CodedError } from '../../errors.ts';
import type { Body } from '../calls/call.ts';
import { isObject } from '../values/kinds.ts';
import { type Capacity, packBody } from '../values/values.ts';
import { type Address, addressOf } from './handles.ts';

/** What stood at a position: a signal, an object with the field `signal`, or a handle. */
type Place = readonly [position: number, kind: 'signal' | 'options' | Address];

export interface Arguments {
  readonly values: unknown[];
  readonly places: readonly Place[];
}

export interface GivenArguments extends Arguments {
  readonly signal: AbortSignal | undefined;
}

/** What the body of a call is. A call without arguments has an empty one, and so is never a dead letter. */
const FORM = { none: 0, one: 1, list: 2, places: 3 } as const;
const FORMS = 4;

const NO_PLACES: readonly Place[] = [];

/** @param values is changed @throws VALUE_UNSUPPORTED */
export function describeArguments(values: unknown[]): GivenArguments {
  let places = NO_PLACES;
  let signal: AbortSignal | undefined;
  for (let at = 0; at < values.length; at++) {
    const value = values[at];
    if (!isObject(value)) continue;
    const found = isSignal(value) ? value : (value as { signal?: unknown }).signal;
    const kind = addressOf(value) ?? (isSignal(found) ? (found === value ? 'signal' : 'options') : undefined);
    if (kind === undefined) continue;
    places = [...places, [at, kind]];
    values[at] = kind === 'options' ? { ...value, signal: null } : null;
    if (isObject(kind)) continue;
    if (signal !== undefined && signal !== found)
      throw new CodedError('VALUE_UNSUPPORTED', 'A call can have one signal. Combine several with AbortSignal.any().');
    signal = found as AbortSignal;
  }
  return { values, places, signal };
}

export function restoreArguments(
  { values, places }: Arguments,
  source: { readonly signal: AbortSignal },
  handleOf: (address: Address) => object,
): unknown[] {
  for (const [at, kind] of places) {
    if (kind === 'options') Object.assign(values[at] as object, { signal: source.signal });
    else values[at] = kind === 'signal' ? source.signal : handleOf(kind);
  }
  return values;
}

/** @throws VALUE_UNSUPPORTED */
export function packArguments({ values, places }: Arguments, method: string, receiver: Capacity): Body {
  if (places.length > 0) return packBody({ values, places }, method, receiver);
  return values.length === 0 ? [] : packBody(values.length === 1 ? values[0] : values, method, receiver);
}

/** The `detail` of a call, which says how to read its body. @param stream the id of the stream that it opens, or 0 */
export function detailOf({ values, places }: Arguments, stream: number): number {
  return FORMS * stream + (places.length > 0 ? FORM.places : Math.min(values.length, FORM.list));
}

export function streamOf(detail: number): number {
  return Math.floor(detail / FORMS);
}

/** @param body unpacked */
export function readArguments(body: unknown, detail: number): Arguments {
  const form = detail % FORMS;
  if (form === FORM.places) return body as Arguments;
  return { values: form === FORM.none ? [] : form === FORM.one ? [body] : (body as unknown[]), places: NO_PLACES };
}

/** A test runner may have a class of its own. */
function isSignal(value: unknown): value is AbortSignal {
  return isObject(value) && (value as AbortSignal & Record<symbol, unknown>)[Symbol.toStringTag] === 'AbortSignal';
}
