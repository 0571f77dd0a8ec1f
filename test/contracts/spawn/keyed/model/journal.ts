/** What all threads of the processes under test have seen, in order. It is a file, so it survives any crash. */
import { openSync, readFileSync, writeSync } from 'node:fs';

/** The state that a method found: the length of its ledger, and the last ID in it. */
export interface View {
  readonly length: number;
  readonly last: string | null;
}

export type Entry =
  /** The calls of one `caller` to one key must be saved in the order of their entries. */
  | {
      readonly is: 'sent';
      readonly id: string;
      readonly key: string;
      readonly caller: string;
      readonly appends: boolean;
    }
  | { readonly is: 'resolved'; readonly id: string; readonly view: View }
  /** With the method's own error. */
  | { readonly is: 'threw'; readonly id: string; readonly view: View }
  | {
      readonly is: 'rejected';
      readonly id: string;
      readonly code: string;
      readonly saved: unknown;
      readonly message: string;
    }
  /** A fault, or another event that the test must cover. */
  | { readonly is: 'mark'; readonly name: string };

let descriptor: number | undefined;

export function record(entry: Entry): void {
  descriptor ??= openSync(process.env.JOURNAL!, 'a');
  writeSync(descriptor, `\n${JSON.stringify(entry)}\t`);
}

export function mark(name: string): void {
  record({ is: 'mark', name });
}

/** SIGKILL can cut an entry short, which then lacks its tab. */
export function readJournal(path: string): Entry[] {
  const lines = readFileSync(path, 'utf8').split('\n');
  return lines.filter((line) => line.endsWith('\t')).map((line) => JSON.parse(line));
}
