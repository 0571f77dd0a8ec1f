import { findNodeAtLocation, type ParseErrorCode, parseTree, printParseErrorCode, visit } from 'jsonc-parser';
import { CodedError } from '../errors.ts';

/** What is longer was written by a program, which repeats no name; to look for one takes a tenth of a second per million. */
const HAND_WRITTEN_CHARACTERS = 1_000_000;

/** How errors speak of a text that people wrote. No error quotes it: it may hold secrets. */
export interface Source {
  /** Path of the file, or what else it is called. */
  readonly name: string;
  /** Code of the errors. */
  readonly code: string;
}

/**
 * The text of a file as editors, shells and spreadsheets save it: UTF-8 or UTF-16, with or without a byte order mark.
 * @throws CodedError with the code of the source
 */
export function decodeText(bytes: Uint8Array, source: Source): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const readable = new TextDecoder(encoding).decode(bytes);
    const place = placeIn(readable, readable.indexOf('\ufffd'));
    throw textError(source, place, `is not valid ${encoding.toUpperCase()}: save the file as UTF-8`);
  }
}

/** What is written in JSON or hex begins with ASCII: where every other byte is zero, it is UTF-16 without a mark. */
function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

/**
 * Parses JSON that people wrote. A name that stands twice in an object is refused: one of the two would be ignored.
 * @throws CodedError with the code of the source, and file, line, column and cause in its message
 */
export function parseJson(text: string, source: Source): unknown {
  if (text.trim() === '') throw textError(source, START, 'is empty: JSON is expected');
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw firstFault(text, source);
  }
  if (text.length <= HAND_WRITTEN_CHARACTERS) checkNames(text, source);
  return value;
}

function checkNames(text: string, source: Source): void {
  const open: Set<string>[] = [];
  visit(text, {
    onObjectBegin: () => {
      open.push(new Set());
    },
    onObjectEnd: () => {
      open.pop();
    },
    onObjectProperty: (name, _offset, _length, line, column) => {
      const names = open.at(-1)!;
      if (names.has(name)) {
        throw textError(
          source,
          { line: line + 1, column: column + 1 },
          `repeats the key ${JSON.stringify(name)}: remove one`,
        );
      }
      names.add(name);
    },
  });
}

const CAUSES: Partial<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidSymbol: 'has an invalid JSON value: strings need straight double quotes',
  InvalidNumberFormat: 'has an invalid number',
  PropertyNameExpected: 'needs a name in double quotes, and no comma before a closing brace',
  ValueExpected: 'needs a value, and no comma before a closing bracket',
  ColonExpected: 'needs a colon',
  CommaExpected: 'needs a comma',
  CloseBraceExpected: 'needs a closing brace',
  CloseBracketExpected: 'needs a closing bracket',
  EndOfFileExpected: 'has extra text after the end of the JSON',
  InvalidCommentToken: 'has a comment, which JSON does not allow',
  UnexpectedEndOfString: 'has a string without a closing double quote',
  InvalidEscapeCharacter: 'has an invalid escape sequence: write a backslash twice',
  InvalidCharacter: 'has a control character inside a string: escape it',
};

function firstFault(text: string, source: Source): CodedError {
  let fault: CodedError | undefined;
  visit(
    text,
    {
      onError: (code: ParseErrorCode, _offset, _length, line, column) => {
        const cause = CAUSES[printParseErrorCode(code) as keyof typeof CAUSES] ?? 'is not JSON';
        fault ??= textError(source, { line: line + 1, column: column + 1 }, cause);
      },
    },
    { disallowComments: true },
  );
  return fault ?? textError(source, START, 'is not JSON');
}

/** The line, from 1, in which the value at the path begins, or its nearest parent that is there. */
export function lineOf(text: string, path: readonly PropertyKey[]): number {
  const root = parseTree(text);
  for (let length = path.length; root !== undefined && length > 0; length--) {
    const node = findNodeAtLocation(root, path.slice(0, length) as (string | number)[]);
    if (node !== undefined) return placeIn(text, node.offset).line;
  }
  return 1;
}

/** Both count from 1. */
interface Place {
  readonly line: number;
  readonly column: number;
}
const START: Place = { line: 1, column: 1 };

function placeIn(text: string, offset: number): Place {
  const lines = text.slice(0, Math.max(offset, 0)).split('\n');
  return { line: lines.length, column: lines.at(-1)!.length + 1 };
}

function textError({ name, code }: Source, { line, column }: Place, cause: string): CodedError {
  return new CodedError(code, `${name}: line ${line}, column ${column} ${cause}`, { file: name, line, column });
}
