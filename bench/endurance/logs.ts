import { existsSync, fstatSync, readSync } from 'node:fs';
import { isObject, parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import type { Problem } from './sample.ts';

const DETAIL_CHARACTERS = 500;
/** `potoroo start` prints its addresses to standard output, which a local network adds to the log. */
const BANNER = /^node .*: rpc http:/;
/** A signer cannot know that its key is new, so it warns when it creates its record. */
const FIRST_START = 'new safety record';
/** PostgreSQL reports this as FATAL when an orderly shutdown interrupts a vacuum. */
const STOPPED_VACUUM = 'terminating autovacuum process due to administrator command';
/** Validators that start one after another and share their cores are sometimes late with a vote. */
const MISSED = { message: 'this validator has missed blocks', blocks: 10, share: 0.01 };

/** Finds the warnings, errors and unpaid relays in the logs of one node, while they are written. */
export class LogWatcher {
  readonly #name: string;
  readonly #directory: string;
  /** The bytes that have been read, by file. */
  readonly #offsets = new Map<string, number>();
  #hasRecord = false;
  #missedBlocks = 0;

  constructor(name: string, directory: string) {
    this.#name = name;
    this.#directory = directory;
  }

  /** The problems in the lines since the last call. */
  read(): Problem[] {
    const problems = [
      ...this.#newLines('node.log').flatMap((line) => this.#checkNodeLine(line)),
      ...this.#newLines('postgres.log').flatMap(checkPostgresLine),
    ];
    return problems.map(({ what, detail }) => ({
      what: `${this.#name} logged "${what}"`,
      detail: detail.slice(0, DETAIL_CHARACTERS),
    }));
  }

  /** Call this after the logs were deleted. */
  rewind(): void {
    this.#offsets.clear();
  }

  #checkNodeLine(line: string): Problem[] {
    if (BANNER.test(line)) return [];
    const entry = parseJson(line);
    // Node.js prints its own warnings as text, such as the one about too many listeners.
    if (!isObject(entry)) return [{ what: 'a line that is not JSON', detail: line }];
    if (entry.msg === 'session settled' && entry.state === 'lost') return [{ what: 'lost relays', detail: line }];
    if (!['warn', 'error', 'fatal'].includes(`${entry.level}`)) return [];
    const what = `${entry.msg}`;
    if (what === MISSED.message && isObject(entry.causes)) {
      for (const count of Object.values(entry.causes)) this.#missedBlocks += Number(count);
      if (this.#missedBlocks <= MISSED.blocks + MISSED.share * Number(entry.to)) return [];
    }
    if (this.#hasRecord || !what.startsWith(FIRST_START)) return [{ what, detail: line }];
    this.#hasRecord = true;
    return [];
  }

  /** An unfinished line is left for the next call. */
  #newLines(name: string): string[] {
    const path = `${this.#directory}/${name}`;
    if (!existsSync(path)) return [];
    const offset = this.#offsets.get(name) ?? 0;
    using file = openForReading(path);
    const bytes = Buffer.alloc(Math.max(0, fstatSync(file.fd).size - offset));
    readSync(file.fd, bytes, 0, bytes.length, offset);
    const length = bytes.lastIndexOf('\n') + 1;
    this.#offsets.set(name, offset + length);
    return bytes.toString('utf8', 0, length).split('\n').filter(Boolean);
  }
}

function checkPostgresLine(line: string): Problem[] {
  const [what] = /\b(?:WARNING|ERROR|FATAL|PANIC): .*/.exec(line) ?? [];
  return what === undefined || what.endsWith(STOPPED_VACUUM) ? [] : [{ what, detail: line }];
}
