import { isMap, isNode, isScalar, LineCounter, parseDocument, type SchemaOptions } from 'yaml';
import { CodedError } from '../errors.ts';
import { lineOf, type ParsedText, parseJson, type Source } from './text.ts';

export interface ParsedYaml extends ParsedText {
  /** True if the value has no quotes, and YAML took a part of its line for a comment, an anchor or a tag. */
  isShortened(path: readonly PropertyKey[]): boolean;
}

/** The faults that punctuation in an unquoted value causes. */
const NEEDS_QUOTES = ['block as implicit key', 'bad scalar start', 'tag resolve failed', 'unexpected token'];
const QUOTES_FIX = '. If a value has a colon or begins with punctuation, put it in quotes';

/**
 * Parses JSON or YAML that a user wrote. Text that starts with a brace or bracket is JSON, unless the file's name ends
 * in `.yaml` or `.yml`. Duplicate keys are rejected.
 * @throws CodedError with the code of the source. Its message gives the file, line, column and cause.
 */
export function parseJsonOrYaml(text: string, source: Source): ParsedText {
  const isJson = /^\s*(?:[[{]|$)/.test(text) && !/\.ya?ml$/i.test(source.name);
  return isJson ? { value: parseJson(text, source), lineOf: (path) => lineOf(text, path) } : parseYaml(text, source);
}

/**
 * Parses YAML, and leaves every scalar as it was written. Hex such as `1e50…` and long numbers do not become floats.
 * @throws as `parseJsonOrYaml`
 */
export function parseYamlStrings(text: string, source: Source): ParsedYaml {
  return parseYaml(text.replace(/\r*\n|\r/g, '\n'), source, { schema: 'failsafe' });
}

function parseYaml(text: string, { name, code }: Source, options: SchemaOptions = {}): ParsedYaml {
  const lineCounter = new LineCounter();
  const invalid = (offset: number, cause: string): CodedError => {
    const { line, col: column } = lineCounter.linePos(offset);
    const message = `${name}: line ${line}, column ${column} is not valid YAML: ${cause}`;
    return new CodedError(code, message, { file: name, line, column });
  };
  const document = parseDocument(text, {
    ...options,
    lineCounter,
    merge: true,
    prettyErrors: false,
    logLevel: 'error',
  });
  // A warning, such as an unknown tag, means that a value may be misread.
  const [fault] = [...document.errors, ...document.warnings];
  if (fault !== undefined) {
    const cause = fault.code.toLowerCase().replaceAll('_', ' ');
    throw invalid(fault.pos[0], NEEDS_QUOTES.includes(cause) ? cause + QUOTES_FIX : cause);
  }
  let value: unknown;
  try {
    value = document.toJS();
    JSON.stringify(value);
  } catch {
    throw invalid(0, `an alias is undefined, circular or expanded too often${QUOTES_FIX}`);
  }
  /** In a map it is the key, because a nested value begins on a later line. */
  const nodeAt = (path: readonly PropertyKey[]): unknown => {
    const parent = document.getIn(path.slice(0, -1), true);
    if (!isMap(parent)) return document.getIn(path, true);
    return parent.items.find(({ key }) => isScalar(key) && key.value === path.at(-1))?.key;
  };
  return {
    value,
    isShortened(path) {
      const node = document.getIn(path, true);
      return isScalar(node) && node.type === 'PLAIN' && Boolean(node.comment ?? node.anchor ?? node.tag);
    },
    lineOf(path) {
      const node = path.map((_, i) => nodeAt(path.slice(0, i + 1))).findLast(isNode);
      return lineCounter.linePos(node?.range?.[0] ?? 0).line;
    },
  };
}
