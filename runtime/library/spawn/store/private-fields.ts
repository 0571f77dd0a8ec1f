/** Lists an object's `#private` fields, which cannot be saved. No reflection of the language shows them. */
import type { Runtime } from 'node:inspector';

const INSPECTED = 'potoroo.inspected';
/** The declaration of a private instance field. It can also match within a string or a comment. */
const DECLARATION = /(?<=[{};\n]\s*)#[\p{ID_Start}$_][\p{ID_Continue}$]*(?=\s*[=;}]|[ \t]*\r?\n)/gu;

export function listPrivateFields(object: object): string[] {
  const sources = listSources(Object.getPrototypeOf(object));
  // The permission model forbids the inspector.
  const mayInspect = process.features.inspector && (process.permission?.has('inspector') ?? true);
  return sources.some((source) => source.includes('#')) && mayInspect
    ? inspect(object)
    : sources.flatMap((source) => source.match(DECLARATION) ?? []);
}

/** The source of each class in a prototype chain. */
function listSources(prototype: object | null): string[] {
  if (prototype === null) return [];
  return [Function.prototype.toString.call(prototype.constructor), ...listSources(Object.getPrototypeOf(prototype))];
}

/** A session with its own thread answers within each call, and opens no port. */
function inspect(object: object): string[] {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  const key = Symbol.for(INSPECTED);
  let fields: Runtime.PropertyDescriptor[] = [];
  session.connect();
  Reflect.set(globalThis, key, object);
  session.post('Runtime.evaluate', { expression: `globalThis[Symbol.for('${INSPECTED}')]` }, (_, { result }) =>
    session.post('Runtime.getProperties', { objectId: result.objectId!, ownProperties: true }, (_, properties) => {
      fields = (properties as { privateProperties?: typeof fields }).privateProperties ?? [];
    }),
  );
  Reflect.deleteProperty(globalThis, key);
  session.disconnect();
  return fields.filter((field) => 'value' in field).map(({ name }) => name);
}
