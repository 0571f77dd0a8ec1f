import {
  type Document,
  isCollection,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  Parser,
  parseDocument,
  type SchemaOptions,
  visit,
} from 'yaml';
import { CodedError } from '../errors.ts';
import { MAX_DEPTH } from './json-limits.ts';
import { lineOf, type ParsedText, parseJson, type Source } from './text.ts';

export interface ParsedYaml extends ParsedText {
  /** True if the value has no quotes, and YAML took a part of its line for a comment, an anchor or a tag. */
  isShortened(path: readonly PropertyKey[]): boolean;
}

/** The faults that punctuation in an unquoted value causes. */
const NEEDS_QUOTES = ['block as implicit key', 'bad scalar start', 'tag resolve failed', 'unexpected token'];
const QUOTES_FIX = '. If a value has a colon or begins with punctuation, put it in quotes';
/** Each takes up to 1 kB while it is parsed. The entries of 1,000 founders have about 70,000. */
const MAX_TOKENS = 250_000;
/** The library searches all anchors and aliases for each alias. */
const MAX_ANCHORS_AND_ALIASES = 5_000;

interface Entry {
  readonly key: unknown;
  readonly value: unknown;
}

type Invalid = (offset: number, cause: string) => CodedError;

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
  return parseYaml(text.replace(/\r{0,2}\n|\r/g, '\n'), source, { schema: 'failsafe' });
}

function parseYaml(text: string, { name, code }: Source, options: SchemaOptions = {}): ParsedYaml {
  const lineCounter = new LineCounter();
  const invalid: Invalid = (offset, cause) => {
    const { line, col: column } = lineCounter.linePos(offset);
    const message = `${name}: line ${line}, column ${column} is not valid YAML: ${cause}`;
    return new CodedError(code, message, { file: name, line, column });
  };
  checkLimits(text, lineCounter, invalid);
  const document = parseDocument(text, {
    ...options,
    // The library would compare each key with every other one.
    uniqueKeys: false,
    // Tags such as !!omap and !!set give objects that would be read as empty.
    resolveKnownTags: false,
    merge: true,
    prettyErrors: false,
    logLevel: 'error',
  });
  // A warning, such as an unknown tag, means that a value may be misread.
  const [fault] = [...document.errors, ...document.warnings];
  if (fault !== undefined) {
    const cause = fault.code.toLowerCase().replaceAll('_', ' ');
    if (cause === 'multiline implicit key') throw invalid(fault.pos[0], 'a key needs a colon and an ordinary space');
    throw invalid(fault.pos[0], NEEDS_QUOTES.includes(cause) ? cause + QUOTES_FIX : cause);
  }
  const keys = indexKeys(document, invalid);
  let value: unknown;
  try {
    value = document.toJS();
    JSON.stringify(value);
  } catch {
    throw invalid(0, `an alias is undefined, circular or expanded too often${QUOTES_FIX}`);
  }
  /** The entries along the path, as far as they exist. A list's item is its own key. */
  const entriesAt = (path: readonly PropertyKey[]): Entry[] => {
    let node: unknown = document.contents;
    return path.map((step) => {
      const item = isSeq(node) ? node.items[Number(step)] : undefined;
      const entry = keys.get(node)?.get(step) ?? { key: item, value: item };
      node = entry.value;
      return entry;
    });
  };
  return {
    value,
    isShortened(path) {
      const node = entriesAt(path).at(-1)?.value;
      return isScalar(node) && node.type === 'PLAIN' && Boolean(node.comment ?? node.anchor ?? node.tag);
    },
    lineOf(path) {
      // It is the line of the key, because a nested value begins on a later one.
      const node = entriesAt(path)
        .map(({ key }) => key)
        .findLast(isNode);
      return lineCounter.linePos(node?.range?.[0] ?? 0).line;
    },
  };
}

/** Counts tokens, aliases and levels before a document is built, and records the lines. */
function checkLimits(text: string, lineCounter: LineCounter, invalid: Invalid): void {
  const parser = new Parser(lineCounter.addNewLine);
  lineCounter.addNewLine(0);
  let [tokens, aliases] = [0, 0];
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    if (parser.stack.length > MAX_DEPTH)
      throw invalid(parser.offset, `it is nested more than ${MAX_DEPTH} levels deep`);
    if (++tokens > MAX_TOKENS) throw invalid(parser.offset, `it has more than ${MAX_TOKENS} tokens`);
    if (/^[&*]/.test(token) && ++aliases > MAX_ANCHORS_AND_ALIASES)
      throw invalid(parser.offset, `it has more than ${MAX_ANCHORS_AND_ALIASES} anchors and aliases`);
  }
}

/** The entries of each map by their keys. A duplicate key is refused. */
function indexKeys(document: Document, invalid: Invalid): Map<unknown, Map<unknown, Entry>> {
  const maps = new Map<unknown, Map<unknown, Entry>>();
  visit(document, {
    Map(_, map) {
      const entries = new Map<unknown, Entry>();
      for (const entry of map.items) {
        if (isCollection(entry.key)) throw invalid(entry.key.range![0], `a key is a list or a map${QUOTES_FIX}`);
        if (!isScalar(entry.key)) continue;
        if (entries.has(entry.key.value)) throw invalid(entry.key.range![0], 'duplicate key');
        entries.set(entry.key.value, entry);
      }
      maps.set(map, entries);
    },
  });
  return maps;
}
