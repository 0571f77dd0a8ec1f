import type { Input } from '#actors/pocket/consensus/core/input.ts';
import { recover } from '#actors/pocket/consensus/core/recovery.ts';
import { saveState } from '#actors/pocket/consensus/core/saved-state.ts';
import type { Start, State } from '#actors/pocket/consensus/core/state.ts';
import type { StartResult } from '#actors/pocket/consensus/core/step.ts';
import {
  decodeHead,
  decodeInput,
  encodeHead,
  encodeInput,
  scanRecords,
} from '#actors/pocket/consensus/io/journal-format.ts';
import type { NodeJournal } from './node.ts';

/** A journal in the real format, with the real replay, that counts its bytes and needs no file. */
export class MemoryJournal implements NodeJournal {
  /** All bytes that were ever written. */
  writtenBytes = 0;
  #records: Uint8Array[] = [];
  #height = 0n;

  recover(start: Start, nowMs: number): StartResult | null {
    const [head, ...inputs] = scanRecords(Buffer.concat(this.#records)).payloads;
    this.#height = 0n;
    const outcome = head && recover(start, { memory: decodeHead(head).memory, inputs: inputs.map(decodeInput) }, nowMs);
    return outcome && 'state' in outcome ? outcome : null;
  }

  append(s: State, input: Input, nowMs: number) {
    if (this.#records.length > 0)
      this.#write(Buffer.from(encodeInput(this.#records.length, { nowMs, number: s.nextNumber, input })));
  }

  follow(s: State) {
    const isSuspended = s.catchup !== null || s.isStandby;
    if (!isSuspended && this.#height === s.height) return;
    this.#records = [];
    this.#height = 0n;
    if (isSuspended) return;
    this.#height = s.height;
    this.#write(encodeHead({ circumstances: '', memory: saveState(s) }));
  }

  /** The records outlast the process. */
  close() {}

  #write(record: Uint8Array) {
    this.#records.push(record);
    this.writtenBytes += record.length;
  }
}
