import { INVALID, isEnd, scanEntries, skipSpace, skipValue } from '#chain/encoding/json-scan.ts';
import { hasMoreValues, parseJson } from './json-text.ts';

/** Reads what the gateway needs of a backend's JSON, in memory that does not grow with the number of its values. */

/** An answer up to this length is parsed whole. That takes 4 MB at worst, and about its length for real ones. */
export const MAX_WHOLE_LENGTH = 65_536;
/** The gateway reads no deeper than `result.sync_info.latest_block_height`, or the fields of an event. */
const OBJECT_LEVELS = 3;
/** More than a block or a receipt has on any known chain. */
const MEMBERS_PER_LEVEL = 64;
/** The outlines of a batch share this many members on each level. */
const MEMBERS_PER_BATCH = 200_000;
/** A list of strings keeps this many, so that the topics of a log are complete. */
const KEPT_STRINGS = 4;

/**
 * Parses JSON, but returns only an outline if it is long. The outline has the first members of three levels of
 * objects, and the first and last elements of their lists. Anything deeper is empty.
 * @param parts the size of the batch that the text is a part of
 * @returns undefined if the text is not JSON
 */
export function outlineJson(text: string, parts = 1): unknown {
  const members = Math.min(MEMBERS_PER_LEVEL, Math.ceil(MEMBERS_PER_BATCH / parts));
  // Parsing is faster for a short text whose outline would be no smaller.
  const isWhole =
    text.length <= MAX_WHOLE_LENGTH &&
    (text.length * parts <= MAX_WHOLE_LENGTH || !hasMoreValues(text, 2 * OBJECT_LEVELS * members));
  if (isWhole) return parseJson(text);
  const outliner = new Outliner(text, members);
  return isEnd(text, outliner.read(skipSpace(text, 0), 0)) ? outliner.value : undefined;
}

class Outliner {
  /** What `read` has read last. */
  value: unknown;
  readonly #text: string;
  /** The members that each level may still keep. */
  readonly #room: number[];

  constructor(text: string, members: number) {
    this.#text = text;
    this.#room = new Array<number>(OBJECT_LEVELS).fill(members);
  }

  /** Returns the end of the value. @param level the number of objects around it */
  read(at: number, level: number, isElement = false): number {
    const first = this.#text[at];
    if (first === '{' && level < OBJECT_LEVELS) return this.#readObject(at, level);
    if (first === '[' && !isElement) return this.#readList(at, level);
    const end = skipValue(this.#text, at);
    if (first === '{' || first === '[') this.value = first === '{' ? {} : [];
    else if (end !== INVALID) this.value = JSON.parse(this.#text.slice(at, end));
    return end;
  }

  #readObject(start: number, level: number): number {
    const members: [string, unknown][] = [];
    const end = scanEntries(this.#text, start, (at, keyStart, keyEnd) => {
      if (this.#room[level]!-- <= 0) return skipValue(this.#text, at);
      const valueEnd = this.read(at, level + 1);
      members.push([JSON.parse(this.#text.slice(keyStart, keyEnd)), this.value]);
      return valueEnd;
    });
    this.value = Object.fromEntries(members);
    return end;
  }

  #readList(start: number, level: number): number {
    const ends: number[] = [];
    const end = scanEntries(this.#text, start, (at) => {
      ends[Math.min(ends.length, this.#text[ends[0] ?? at] === '"' ? KEPT_STRINGS - 1 : 1)] = at;
      return skipValue(this.#text, at);
    });
    // The last element shows the highest block, so it has the first claim to the room.
    const elements = ends.reverse().map((at) => {
      this.read(at, level, true);
      return this.value;
    });
    this.value = elements.reverse();
    return end;
  }
}
