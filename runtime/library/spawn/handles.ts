/** The objects through which a program calls a spawned module, on any thread. */
import { CodedError } from '../../errors.ts';
import { isTracingCalls, traceRequest, traceStream } from '../monitoring/channels.ts';

const MAX_KEY_LENGTH = 4_096;

export type MethodList = readonly { readonly name: string; readonly isGenerator: boolean }[];

/** All that another thread needs to use a handle. */
export interface Address {
  /** Unique in the process. */
  readonly module: number;
  readonly name: string;
  readonly methods: MethodList;
  readonly isKeyed: boolean;
  /** Present for one keyed object. */
  readonly key?: string;
}

/** Where a handle sends its calls. Neither method throws. */
export interface Target {
  call(address: Address, method: string, args: unknown[]): Promise<unknown>;
  stream(address: Address, method: string, args: unknown[]): AsyncGenerator;
}

const ADDRESS = Symbol('address');

/**
 * It has real functions and is no proxy, so it is not thenable, and a misspelt method is a `TypeError`. They are bound
 * functions, because the error for a handle inside a value quotes the source of one.
 */
export function createHandle(target: Target, address: Address): object {
  const handle: Record<PropertyKey, unknown> = { [ADDRESS]: address };
  if (address.isKeyed && address.key === undefined) {
    handle.for = createObjectHandle.bind(null, target, address);
    return handle;
  }
  for (const { name, isGenerator } of address.methods)
    handle[name] = isGenerator ? stream.bind(null, target, address, name) : call.bind(null, target, address, name);
  return handle;
}

function createObjectHandle(target: Target, { module, name, methods }: Address, key: unknown): object {
  return createHandle(target, { module, name, methods, isKeyed: true, key: checkedKey(key) });
}

function call(target: Target, address: Address, method: string, ...args: unknown[]): Promise<unknown> {
  if (!isTracingCalls()) return target.call(address, method, args);
  return traceRequest(address.name, method, target.call.bind(target, address, method, args));
}

function stream(target: Target, address: Address, method: string, ...args: unknown[]): AsyncGenerator {
  const items = target.stream(address, method, args);
  return isTracingCalls() ? traceStream(address.name, method, items) : items;
}

/** Undefined unless the value is a handle. */
export function addressOf(value: object): Address | undefined {
  return (value as { [ADDRESS]?: Address })[ADDRESS];
}

/** UTF-8 would give all lone surrogates the same bytes, and so the same object. @throws VALUE_UNSUPPORTED */
function checkedKey(key: unknown): string {
  const isKey = typeof key === 'string' || typeof key === 'bigint' || Number.isFinite(key);
  const text = isKey ? String(key) : undefined;
  if (text !== undefined && text.length <= MAX_KEY_LENGTH && text.isWellFormed()) return text;
  throw new CodedError(
    'VALUE_UNSUPPORTED',
    `A key must be a finite number, a bigint, or well-formed text of up to ${MAX_KEY_LENGTH} characters.`,
  );
}
