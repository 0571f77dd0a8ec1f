import { type BlockLine, BlockLines } from './block-lines.ts';
import { head, type LogLine, lineText, type Paint } from './line-text.ts';

const BLOCK_MESSAGE = 'block committed';

/** Turns the JSON lines of all threads into text for people. */
export class TextLog {
  readonly #write: (text: string) => void;
  readonly #paint: Paint;
  readonly #blocks: BlockLines;

  constructor(write: (text: string) => void, paint: Paint) {
    this.#write = write;
    this.#paint = paint;
    this.#blocks = new BlockLines((text, line) => this.#write(`${head(line, paint)}${text}\n`));
  }

  /** @param lost lines that were left out before this one: see LogRelay */
  take(json: string, lost = 0): void {
    if (lost > 0) this.#write(`… ${lost} lines omitted: too many to display\n`);
    const line = JSON.parse(json) as LogLine;
    if (line.msg === BLOCK_MESSAGE) {
      this.#blocks.take(line as BlockLine);
      return;
    }
    this.#blocks.flush();
    this.#write(`${lineText(line, this.#paint)}\n`);
  }

  /** Writes what waits. */
  flush(): void {
    this.#blocks.flush();
  }
}
