/** How the objects of a program's class become saved fields, and objects again. */
import { CodedError } from '../../../errors.ts';
import { expect, integer, listOf, optional, withDefault } from '../../checks.ts';
import { isObject } from '../../values/kinds.ts';
import { decodeFields, encodeFields } from './fields.ts';
import type { SavedObject } from './object-file.ts';
import { listPrivateFields } from './private-fields.ts';

type Migrate = (fields: Record<string, unknown>, from: number) => unknown;

const checkVersion = withDefault(integer(1, 2 ** 31), 1);
const checkTransient = withDefault(listOf(expect<string>("a field's name", (name) => typeof name === 'string')), []);
const checkMigrate = optional(expect<Migrate>('a function', (value) => typeof value === 'function'));

export class SavedClass {
  readonly #name: string;
  readonly #version: number;
  readonly #transient: readonly string[];
  readonly #migrate: Migrate | undefined;
  #isChecked = false;

  /** @throws ACTOR_SPEC_INVALID */
  constructor(type: { name: string; version?: unknown; transient?: unknown; migrate?: unknown }) {
    this.#name = type.name;
    this.#version = checkVersion(type.version, `${type.name}.version`);
    this.#transient = checkTransient(type.transient, `${type.name}.transient`);
    this.#migrate = checkMigrate(type.migrate, `${type.name}.migrate`)?.bind(type);
  }

  /** @throws STATE_UNSUPPORTED */
  capture(object: object): SavedObject {
    const fields: Record<string, unknown> = { ...object };
    for (const name of this.#transient) delete fields[name];
    return { version: this.#version, fields: encodeFields(fields, this.#name) };
  }

  /** Assigns the saved fields, if there are any, over those of a new object. @throws STATE_UNSUPPORTED, STATE_TOO_NEW */
  restore(object: object, key: string, saved: SavedObject | undefined): void {
    if (!this.#isChecked) this.#refusePrivateFields(object);
    if (saved === undefined) return;
    const fields = this.#migrated(key, saved);
    for (const name of this.#transient) delete fields[name];
    Object.assign(object, fields);
  }

  #migrated(key: string, { version, fields: encoded }: SavedObject): Record<string, unknown> {
    if (version > this.#version) {
      const problem = `${JSON.stringify(key)} was saved by version ${version} of ${this.#name}`;
      const message = `${problem}, and this is version ${this.#version}. Run the newer program.`;
      throw new CodedError('STATE_TOO_NEW', message, { key, version });
    }
    const fields = decodeFields(encoded);
    if (version === this.#version || this.#migrate === undefined) return fields;
    const migrated = this.#migrate(fields, version);
    // Anything else would replace the object's state with that of a new one.
    if (isObject(migrated) && Object.getPrototypeOf(migrated) === Object.prototype) return { ...migrated };
    throw new CodedError('STATE_UNSUPPORTED', `${this.#name}.migrate must return the new fields, as a plain object.`);
  }

  #refusePrivateFields(object: object): void {
    const field = listPrivateFields(object).find((name) => !this.#transient.includes(name));
    this.#isChecked = field === undefined;
    if (field === undefined) return;
    const advice = `Remove the #, or list '${field}' in \`static transient\`.`;
    throw new CodedError('STATE_UNSUPPORTED', `The field ${field} of ${this.#name} cannot be saved. ${advice}`, {
      field,
    });
  }
}
