import { statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { InvalidArgumentError } from 'commander';
import type { Warnings } from '#cli/terminal/warnings.ts';
import { CodedError } from '#runtime/errors.ts';
import { type ParsedYaml, parseYamlStrings } from '#runtime/formats/yaml.ts';
import { readText } from '#runtime/io/files/file.ts';
import type { WrittenAddress } from '../review/addresses.ts';

/** Room for the entries of 1,000 founders. */
const MAX_FILE_BYTES = 1_048_576;

export function invalidValue(problem: string): CodedError {
  return new CodedError('NETWORK_FILE_INVALID', problem);
}

export function invalidLine(file: string, line: number, problem: string): CodedError {
  return new CodedError('NETWORK_FILE_INVALID', `${file}: line ${line}: ${problem}`, { file, line });
}

/** What the text of the files shows, and the genesis file will not. */
export interface Spelling {
  readonly warnings: Warnings;
  readonly addresses: WrittenAddress[];
}

interface YamlFile extends ParsedYaml {
  readonly spelling: Spelling;
  readonly name: string;
}

/** A place in a YAML file, which may be absent. Every method throws NETWORK_FILE_INVALID with its file and line. */
export class Field {
  readonly #file: YamlFile;
  readonly #path: readonly (string | number)[];
  readonly #value: unknown;

  private constructor(file: YamlFile, path: readonly (string | number)[], value: unknown) {
    this.#file = file;
    this.#path = path;
    this.#value = value;
  }

  static open(name: string, spelling: Spelling): Field {
    if (statSync(name).isDirectory()) throw invalidValue(`${name} is a directory. Name the file in it`);
    const source = { name, code: 'NETWORK_FILE_INVALID', maxBytes: MAX_FILE_BYTES };
    const parsed = parseYamlStrings(readText(source), source);
    return new Field({ ...parsed, name, spelling }, [], parsed.value);
  }

  get isSet(): boolean {
    return this.#value !== undefined;
  }

  get isText(): boolean {
    return typeof this.#value === 'string';
  }

  get isShortened(): boolean {
    return this.#file.isShortened(this.#path);
  }

  get #place(): string {
    return `${this.#file.name} line ${this.#file.lineOf(this.#path)}`;
  }

  get #key(): string {
    return this.#path.filter((part) => typeof part === 'string').join('.');
  }

  warn(problem: string): void {
    this.#file.spelling.warnings.add(this.#place, problem);
  }

  /** Records for the review that `text` stands here for this hex address, and returns the address. */
  recordAddress(text: string, address: string): string {
    this.#file.spelling.addresses.push({ address, role: 'other', text, place: this.#place, purpose: this.#key });
    return address;
  }

  invalid(problem: string): CodedError {
    const key = this.#key;
    return invalidLine(this.#file.name, this.#file.lineOf(this.#path), key === '' ? problem : `${key}: ${problem}`);
  }

  /** The entries of a map, by their keys in lower case. An absent or empty map has none. */
  entries(): Map<string, Field> {
    const value = this.#value || {};
    if (typeof value !== 'object' || Array.isArray(value))
      throw this.invalid('expected lines of the form "key: value"');
    const entries = new Map<string, Field>();
    for (const [key, inner] of Object.entries(value)) {
      const field = this.#child(key, inner);
      if (entries.has(key.toLowerCase())) throw field.invalid('this key is repeated. Remove one');
      entries.set(key.toLowerCase(), field);
    }
    return entries;
  }

  /** A map with only these keys, because a misspelt one would make another network. */
  record<Key extends string>(keys: readonly Key[]): Record<Key, Field> {
    const entries = this.entries();
    for (const [key, field] of entries)
      if (!keys.includes(key as Key)) throw field.invalid(`unknown key. Expected one of: ${keys.join(', ')}`);
    const fields = keys.map((key) => [key, entries.get(key) ?? this.#child(key, undefined)]);
    return Object.fromEntries(fields) as Record<Key, Field>;
  }

  /** A YAML list, or text with commas. */
  items(): Field[] {
    const value = this.#value || [];
    const items = typeof value === 'string' ? value.split(',') : value;
    if (!Array.isArray(items)) throw this.invalid('expected a list, such as [a, b]');
    return items.map((item, index) => this.#child(index, item));
  }

  read<T>(parse: (text: string, field: Field) => T): T {
    if (typeof this.#value !== 'string')
      throw this.invalid(
        this.isSet ? 'expected one value. If it has brackets, put it in quotes' : 'this key is missing',
      );
    try {
      return parse(this.#value.trim(), this);
    } catch (error) {
      throw error instanceof CodedError || error instanceof InvalidArgumentError ? this.invalid(error.message) : error;
    }
  }

  readIfSet<T>(parse: (text: string) => T): T | undefined {
    return this.isSet ? this.read(parse) : undefined;
  }

  /** The path of an existing file, which is relative to this one. */
  readPath(): string {
    const path = this.read((text) => (isAbsolute(text) ? text : join(dirname(this.#file.name), text)));
    if (statSync(path, { throwIfNoEntry: false })?.isFile()) return path;
    throw this.invalid(`there is no file ${path}`);
  }

  /** The YAML file that this value names. */
  openFile(): Field {
    return Field.open(this.readPath(), this.#file.spelling);
  }

  #child(key: string | number, value: unknown): Field {
    return new Field(this.#file, [...this.#path, key], value);
  }
}
