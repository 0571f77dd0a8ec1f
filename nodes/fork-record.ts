import { existsSync, writeFileSync } from 'node:fs';
import type { Logger } from 'pino';
import { toJson } from '#actors/pocket/rpc/core/json.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';

/**
 * Keeps a node down once it has seen a fork. A restarted actor or process would forget the other block, and go on serving
 * a branch that the operators may discard.
 */
export class ForkRecord {
  readonly #fork = Promise.withResolvers<CodedError>();
  /** Resolves with CONSENSUS_FORK when the node should shut down. */
  readonly found = this.#fork.promise;
  readonly #file: string;
  readonly #log: Pick<Logger, 'error'>;

  /** @throws CONSENSUS_FORK if the file exists */
  constructor(file: string, log: Pick<Logger, 'error'>) {
    this.#file = file;
    this.#log = log;
    if (existsSync(file)) throw this.#error();
  }

  /** Takes the reason of each actor's death. */
  observe(reason: CodedError): void {
    if (reason.code !== 'CONSENSUS_FORK') return;
    try {
      writeFileSync(this.#file, `${toJson(reason.data)}\n`, { flush: true });
      this.#fork.resolve(this.#error());
    } catch (error) {
      this.#log.error({ error: toErrorRecord(error) }, 'could not record the fork; do not restart the node');
      this.#fork.resolve(reason);
    }
  }

  #error(): CodedError {
    const fix = 'Agree with the other operators which branch to keep. Then delete that file, and start the node';
    return new CodedError(
      'CONSENSUS_FORK',
      `Two different blocks were decided at one height: see ${this.#file}. ${fix}.`,
    );
  }
}
