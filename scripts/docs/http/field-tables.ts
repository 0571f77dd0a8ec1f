import type { Document, JsonSchema } from '#actors/pocket/rpc/io/openapi/types.ts';
import { markdownTable } from '../modules.ts';

const nameOf = ({ $ref = '' }: JsonSchema): string => $ref.slice($ref.lastIndexOf('/') + 1);
const code = (value: unknown): string => `\`${value === '' ? '""' : value}\``;
/** Beside the example, such a description says nothing. */
const OBVIOUS = /^(|Height\.|\d+ bytes\. Hex\.|uPOKT, base 10\.|The requested page\.|Number of pages\.)$/;
/** The top of the page explains them. */
const COMMON = /^(Block height\. 0 means|Page number, |Items per page|Sort order|Always newest first)/;
const MAX_LISTED_VALUES = 8;

export const withoutV1 = (text = ''): string => text.replace(/ ?Extension of V1\./, '');

/** Describes schemas. An object that several places use, or that is one of several forms, gets its own section. */
export class FieldTables {
  readonly #schemas: Record<string, JsonSchema>;
  readonly #uses = new Map<string, number>();
  readonly #linked = new Set<string>();

  constructor(document: Document) {
    this.#schemas = document.components.schemas;
    for (const [, name] of JSON.stringify(document).matchAll(/#\/components\/schemas\/(\w+)/g))
      this.#uses.set(name!, (this.#uses.get(name!) ?? 0) + 1);
  }

  request(schema: JsonSchema): string {
    const { properties = {}, required = [] } = this.#resolve(schema);
    const fields = Object.entries(properties).map(([name, field]) => ({ name, ...this.#resolve(field) }));
    const common = fields.filter(({ description = '' }) => COMMON.test(description));
    const rows = fields
      .filter((field) => !common.includes(field))
      .map((field) => [
        code(field.name),
        this.#typeOf(field) + (required.includes(field.name) ? ', required' : ''),
        withoutV1(field.description) + (field.default ? ` Default: ${code(field.default)}.` : ''),
      ]);
    const names = common.map(({ name, maximum }) => code(name) + (name === 'per_page' ? ` (up to ${maximum})` : ''));
    return `${names.length > 0 ? `Takes ${names.join(', ')}.` : ''}\n\n${table('Request', rows)}`;
  }

  response(schema: JsonSchema): string {
    const isElsewhere = this.#isShared(schema) || this.#resolve(schema).anyOf !== undefined;
    return isElsewhere ? `Fields: ${this.#typeOf(schema)}.` : table('Response', this.#rows(schema, ''));
  }

  /** Call it last. The set grows while it is read, because a type can link to others. */
  linkedTypes(): string[] {
    const sections: string[] = [];
    for (const name of this.#linked) {
      const schema = this.#schemas[name]!;
      const fields = table('Field', this.#rows(schema, '', true));
      sections.push(`### ${name}\n\n${withoutV1(schema.description)}\n\n${fields}`);
    }
    return sections.sort();
  }

  #resolve(schema: JsonSchema): JsonSchema {
    return { ...this.#schemas[nameOf(schema)], ...schema };
  }

  #isShared(schema: JsonSchema): boolean {
    return this.#resolve(schema).properties !== undefined && this.#uses.get(nameOf(schema))! > 1;
  }

  #link(schema: JsonSchema): string {
    const name = nameOf(schema);
    this.#linked.add(name);
    return `[${name}](#${name.toLowerCase()})`;
  }

  #typeOf(schema: JsonSchema): string {
    if (this.#isShared(schema)) return this.#link(schema);
    const { type, items, 'x-extensible-enum': known, enum: values = known, anyOf } = this.#resolve(schema);
    if (anyOf?.every(({ $ref }) => $ref))
      return `one of ${anyOf
        .map((one) => this.#link(one))
        .sort()
        .join(', ')}`;
    if (anyOf) return anyOf.map((one) => this.#typeOf(one)).join(' or ');
    if (values && values.length <= MAX_LISTED_VALUES) return values.map(code).join(', ');
    return items ? `list of ${this.#typeOf(items)}` : [type].flat().join(' or ');
  }

  /** @param isComplete also lists the fields that an example would explain */
  #rows(schema: JsonSchema, prefix: string, isComplete = false): string[][] {
    if (this.#isShared(schema)) return [];
    const { properties = {}, required = [], items, anyOf } = this.#resolve(schema);
    const inner = items ?? (anyOf?.[1]?.type === 'null' ? anyOf[0] : undefined);
    if (inner) return this.#rows(inner, prefix, isComplete);
    return Object.entries(properties).flatMap(([name, field]) => {
      const type = this.#typeOf(field) + (required.includes(name) ? '' : ', optional');
      const meaning = withoutV1(field.description ?? field.anyOf?.[0]?.description);
      const isListed = isComplete || !OBVIOUS.test(meaning) || /[[,]|null/.test(type);
      const nested = this.#rows(field, `${prefix}${name}.`, isComplete);
      return isListed ? [[code(prefix + name), type, meaning], ...nested] : nested;
    });
  }
}

function table(title: string, rows: readonly string[][]): string {
  return rows.length === 0 ? '' : markdownTable([title, 'Type', 'Meaning'], rows);
}
