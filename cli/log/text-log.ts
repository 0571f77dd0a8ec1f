import { type BlockLine, BlockLines } from './block-lines.ts';
import { formatLogLine, formatPrefix, type LogLine, type Paint } from './format-line.ts';

const BLOCK_MESSAGE = 'block committed';

/** Formats the JSON lines of all threads as text. */
export class TextLog {
  readonly #write: (text: string, level: string) => void;
  readonly #paint: Paint;
  readonly #blocks: BlockLines;

  constructor(write: (text: string, level: string) => void, paint: Paint) {
    this.#write = write;
    this.#paint = paint;
    this.#blocks = new BlockLines((text, line) => this.#write(`${formatPrefix(line, paint)}${text}\n`, line.level));
  }

  /** @param lost the number of lines dropped before this one; see LogForwarder */
  take(json: string, lost = 0): void {
    if (lost > 0) this.#write(`… ${lost} lines omitted: too many to display\n`, 'warn');
    const line = JSON.parse(json) as LogLine;
    if (line.msg === BLOCK_MESSAGE) {
      this.#blocks.take(line as BlockLine);
      return;
    }
    this.#blocks.flush();
    this.#write(`${formatLogLine(line, this.#paint)}\n`, line.level);
  }

  /** Writes any buffered output. */
  flush(): void {
    this.#blocks.flush();
  }
}
