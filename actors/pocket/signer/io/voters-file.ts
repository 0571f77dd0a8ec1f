import { readFileSync } from 'node:fs';
import type { Logger } from 'pino';
import type { Validator } from '#chain/consensus/validators.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { genesisVoters, type Voters } from '../core/voters.ts';
import { formatVoters, parseVoters } from '../core/voters-format.ts';

/**
 * Stores the verified validator sets beside the record. It is only a cache: if it is missing or damaged, the signer
 * starts from genesis and receives the changes again.
 */
export class VotersFile {
  readonly #path: string;
  readonly #networkId: string;
  readonly #log: Logger;

  constructor(record: string, networkId: string, log: Logger) {
    this.#path = `${record}.voters`;
    this.#networkId = networkId;
    this.#log = log;
  }

  /** @param validators the genesis validators */
  read(validators: readonly Validator[]): Voters {
    try {
      const voters = parseVoters(readFileSync(this.#path, 'utf8'), this.#networkId);
      if (voters !== null) return voters;
      this.#log.warn(
        { file: this.#path },
        'stored validator sets are damaged or from another network: verifying them again',
      );
    } catch (error) {
      if (!hasCode(error, 'ENOENT'))
        this.#log.warn({ file: this.#path, error: toErrorRecord(error) }, 'cannot read the stored validator sets');
    }
    return genesisVoters(validators);
  }

  write(voters: Voters): void {
    try {
      writeFileAtomically(this.#path, formatVoters(voters, this.#networkId), 0o600);
    } catch (error) {
      this.#log.warn({ file: this.#path, error: toErrorRecord(error) }, 'cannot store the validator sets');
    }
  }
}
