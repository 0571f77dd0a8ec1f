import type { Logger } from 'pino';

/**
 * Anyone can stake a validator's or servicer's public key with their own output address, and collect what it earns.
 * @param own `output_addresses` of the configuration. Without it, no address is known to be foreign
 */
export function isForeignOutput(address: string, output: string, own: readonly string[] | undefined): boolean {
  return own !== undefined && output !== address && !own.includes(output);
}

/** Logs once for each key whose rewards go to an address that its operator has not named. */
export class OutputMonitor {
  readonly #role: 'validator' | 'servicer';
  readonly #own: readonly string[] | undefined;
  readonly #log: Logger;
  /** The last output address of each of the process's keys. */
  readonly #seen = new Map<string, string>();

  /** @param own as for `isForeignOutput` */
  constructor(role: 'validator' | 'servicer', own: readonly string[] | undefined, log: Logger) {
    this.#role = role;
    this.#own = own;
    this.#log = log;
  }

  /** Takes hex addresses, and returns `isForeignOutput`. */
  check(address: string, output: string): boolean {
    const role = this.#role;
    if (this.#seen.get(address) !== output && isForeignOutput(address, output, this.#own ?? [])) {
      this.#log[this.#own === undefined ? 'warn' : 'error'](
        { [role]: address, output },
        `the ${role}'s output address is not in output_addresses: add it if it is yours. Otherwise someone else has staked this key to collect its rewards: run \`potoroo ${role} unstake\` with this key, and stake a new one`,
      );
    }
    this.#seen.set(address, output);
    return isForeignOutput(address, output, this.#own);
  }
}
