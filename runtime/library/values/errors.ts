/**
 * The rule Errors of the contract. The runtime carries only an error's code, message and data, and a clone loses its name and
 * fields. So a program's error travels packed, in the data of a wrapper.
 */
import { inspect, types } from 'node:util';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '../../errors.ts';
import { attempt } from '../../util/attempt.ts';
import { detach } from './buffers.ts';
import { type Packed, packPart, packValue, unpackValue } from './values.ts';

/** The limit of all fields together. Those that do not fit are left out. */
const MAX_BYTES = 8 << 20;
/** The limit of an error with its causes and the errors in its fields. Further ones are sent as values. */
const MAX_ERRORS = 256;
/** The limit of the text that the wrapper shows in a log. */
const MAX_CHARACTERS = 10_000;

/** The key in a wrapper's data. */
const WRAPPED = 'potoroo.error';

export const ERROR_CLASSES = [
  CodedError,
  AggregateError,
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
  Error,
];

/** A value, the index of an error, or a list of errors. */
type Field = { value: Packed } | { error: number } | { list: Field[] };

interface Description {
  /** The index in ERROR_CLASSES. */
  readonly kind: number;
  readonly fields: [key: string, isEnumerable: boolean, field: Field][];
}

/** Wraps anything that a program throws, for another thread. Never throws. */
export function wrapError(thrown: unknown): CodedError {
  if (isWrapper(thrown)) return thrown;
  const error = attempt(() => asError(thrown)) ?? new Error('a value that cannot be read was thrown');
  const code = attempt(() => toErrorRecord(error).code);
  const text = (key: 'message' | 'stack'): string => attempt(() => String(error[key]).slice(0, MAX_CHARACTERS)) ?? '';
  const data = { [WRAPPED]: packValue(new Describer(error).descriptions, 'an error') };
  const wrapper = new CodedError(typeof code === 'string' ? code : INTERNAL_ERROR, text('message'), data);
  return Object.assign(wrapper, { stack: text('stack') });
}

/**
 * Returns the program's error from its wrapper. An error of the runtime itself is returned as it is.
 * @param keepsClass a built-in subclass of `Error` then takes the place of `CodedError`
 */
export function unwrapError(error: CodedError, { keepsClass = false } = {}): CodedError {
  if (!isWrapper(error)) return error;
  const descriptions = unpackValue(error.data[WRAPPED]) as Description[];
  const root = new CodedError(error.code, error.message);
  const ownClass = ERROR_CLASSES[descriptions[0]!.kind] ?? Error;
  if (keepsClass && ownClass !== Error) Object.setPrototypeOf(root, ownClass.prototype);
  const errors = descriptions.map(({ kind }, at) =>
    at === 0 ? root : Object.setPrototypeOf(new Error(), (ERROR_CLASSES[kind] ?? Error).prototype),
  );
  const restore = (field: Field): unknown => {
    if ('list' in field) return field.list.map(restore);
    return 'error' in field ? errors[field.error] : unpackValue(field.value);
  };
  for (const [at, { fields }] of descriptions.entries()) {
    for (const [key, enumerable, field] of fields)
      Object.defineProperty(errors[at], key, { value: restore(field), enumerable, writable: true, configurable: true });
  }
  return Object.assign(root, { code: root.code ?? error.code, data: root.data ?? {} });
}

/** The error as a caller would receive it. */
export function copyError(thrown: unknown): CodedError {
  return unwrapError(wrapError(thrown));
}

export function throwWrapped(error: unknown): never {
  throw wrapError(error);
}

export function throwUnwrapped(error: CodedError): never {
  throw unwrapError(error);
}

/** The copy can be logged and can end a thread, whatever was thrown. */
export function throwCopy(error: unknown): never {
  throw copyError(error);
}

/** A wrapper that has ended a thread arrives without its class. */
export function isWrapper(value: unknown): value is CodedError & { data: { [WRAPPED]: Packed } } {
  return attempt(() => isError(value) && (value as CodedError).data[WRAPPED] !== undefined) ?? false;
}

function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** Such as that of an `AggregateError`. */
function isErrorList(value: unknown): value is Error[] {
  if (!Array.isArray(value) || value.length > MAX_ERRORS || types.isProxy(value)) return false;
  const keys = Object.keys(value);
  return (
    keys.length === value.length && keys.every((_, at) => isError(Object.getOwnPropertyDescriptor(value, at)?.value))
  );
}

/** A thrown object lends its fields to the error. */
function asError(thrown: unknown): Error {
  if (isError(thrown)) return thrown;
  const error = new Error(typeof thrown === 'string' ? thrown : inspect(thrown), { cause: thrown });
  if (Object.prototype.toString.call(thrown) !== '[object Object]') return error;
  const { cause: _, ...fields } = Object.getOwnPropertyDescriptors(thrown);
  return Object.defineProperties(error, fields);
}

/** Describes an error, and after it those that it refers to. */
class Describer {
  readonly descriptions: Description[] = [];
  readonly #errors: Error[];
  /** Several fields may have the same one, so they are detached last. */
  readonly #marked: ArrayBuffer[] = [];
  #leftBytes = MAX_BYTES;

  constructor(root: Error) {
    this.#errors = [root];
    // The list grows meanwhile.
    for (const error of this.#errors)
      this.descriptions.push(attempt(() => this.#describe(error)) ?? { kind: -1, fields: [] });
    for (const buffer of this.#marked) detach(buffer);
  }

  #describe(error: Error): Description {
    const fields: Description['fields'] = [];
    const keys = Object.getOwnPropertyNames(error);
    const isEnumerable = (key: string): boolean => Object.prototype.propertyIsEnumerable.call(error, key);
    // A thrown object is the cause, and also lends its fields. The cause gets the first result of each getter.
    const hidden = keys.filter((key) => !isEnumerable(key));
    for (const key of new Set(['name', 'message', 'stack', ...hidden, ...keys])) {
      const field =
        attempt(() => this.#fieldOf(Reflect.get(error, key))) ??
        (key === 'data' ? attempt(() => this.#partOf(error)) : undefined);
      if (field) fields.push([key, isEnumerable(key), field]);
    }
    return { kind: ERROR_CLASSES.findIndex((kind) => error instanceof kind), fields };
  }

  /** The fields of a coded error are in its `data`, so each of them is left out by itself. */
  #partOf(error: Error): Field | undefined {
    if (!(error instanceof CodedError)) return undefined;
    const entries = Object.entries(error.data).filter(([, value]) => attempt(() => packPart(value, this.#leftBytes)));
    return this.#itemOf(Object.fromEntries(entries));
  }

  #fieldOf(value: unknown): Field {
    return isErrorList(value) ? { list: value.map((item) => this.#itemOf(item)) } : this.#itemOf(value);
  }

  #itemOf(value: unknown): Field {
    if (isError(value) && this.#errors.length < MAX_ERRORS) {
      if (!this.#errors.includes(value)) this.#errors.push(value);
      return { error: this.#errors.indexOf(value) };
    }
    const { content, bytes, marked } = packPart(value, this.#leftBytes);
    this.#leftBytes -= bytes;
    this.#marked.push(...marked);
    return { value: content };
  }
}
