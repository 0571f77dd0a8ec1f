/** Finds the class or the functions of a program's module, and their names. */
import { invalidSpec } from '../../checks.ts';
import { isObject } from '../../values/kinds.ts';
import type { MethodList } from '../handles.ts';

export type Constructor = new (...args: unknown[]) => object;

/** Returns the default class, or else the object that has the module's functions. */
export function findExported(namespace: { default?: unknown }): Constructor | object {
  const exported = namespace.default;
  if (isClass(exported)) return exported;
  if (!isObject(exported)) return namespace;
  // `import()` gives all exports of a CommonJS module as its `default`. A compiled ES module has its own among them.
  if ('__esModule' in exported || 'default' in exported) return findExported(exported as { default?: unknown });
  return 'module.exports' in namespace || !Object.values(namespace).some(isMethod) ? exported : namespace;
}

export function isClass(value: unknown): value is Constructor {
  return typeof value === 'function' && Object.getOwnPropertyDescriptor(value, 'prototype')?.writable === false;
}

/** @param target an object, a prototype or a module's exports @throws ACTOR_SPEC_INVALID */
export function listMethods(target: object, module: string): MethodList {
  // A compiler exports a module's functions through getters. Those of a class are fields.
  const isInstance = isClass(target.constructor) && target.constructor !== Object;
  const values = new Map<string, unknown>([['constructor', null]]);
  for (let owner = target; owner !== null && owner !== Object.prototype; owner = Object.getPrototypeOf(owner)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner)))
      if (!values.has(name)) values.set(name, isInstance ? value : Reflect.get(owner, name));
  }
  const methods = [...values].filter(([name, value]) => isMethod(value) && !/^(__proto__|module\.exports)$/.test(name));
  if (methods.length === 0)
    throw invalidSpec(`${module} has no methods. Export a class as its default, or export functions.`);
  if (methods.some(([name]) => name === 'then'))
    throw invalidSpec(`${module} has a method named \`then\`, which would make its handle a promise. Rename it.`);
  return methods.map(([name, value]) => ({ name, isGenerator: tagOf(value).endsWith('GeneratorFunction') }));
}

export function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Calls the method with which an object releases its resources, if it has one. */
export async function dispose(object: object): Promise<void> {
  const own = object as Partial<AsyncDisposable & Disposable>;
  await (own[Symbol.asyncDispose] ?? own[Symbol.dispose])?.call(own);
}

function isMethod(value: unknown): boolean {
  return typeof value === 'function' && !isClass(value);
}
