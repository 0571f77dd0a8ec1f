import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { codeBlocks, confirmed, pasteIntoShell } from '#test/support/pages.ts';

/** Someone who follows a page in a terminal beside the local network, with a home of their own. */
export class Reader {
  readonly directory: string;
  readonly home: string;
  readonly #network: LocalNetwork;
  readonly #page: string;
  readonly #variables: Record<string, string>;

  /** @param variables those that the page tells its reader to set, besides a node's URL and two validators */
  constructor(network: LocalNetwork, name: string, page: string, variables: Record<string, string> = {}) {
    this.directory = dirname(network.directory);
    this.home = join(this.directory, name);
    this.#network = network;
    this.#page = page;
    const [first, second] = [network.node(1), network.node(2)];
    this.#variables = {
      POTOROO_HOME: this.home,
      NODE: first.rpc_url,
      VALIDATOR: first.address,
      OTHER: second.address,
      ...variables,
    };
  }

  /** Takes one of the network's funded keys under the name that the page uses. Returns its address. */
  async takeKey(index: number, name: string): Promise<string> {
    const { address, path } = (await this.#network.json('keys', 'list'))[index];
    mkdirSync(join(this.home, 'keys'), { recursive: true, mode: 0o700 });
    copyFileSync(path, join(this.home, 'keys', `${name}.json`));
    return address;
  }

  /** The page's code below a heading. */
  code(heading: string, language = 'sh'): string {
    return codeBlocks(this.#page, language).get(heading) ?? assert.fail(`${this.#page} has no code in "${heading}"`);
  }

  paste(commands: string): Promise<string> {
    return pasteIntoShell(this.directory, confirmed(commands), this.#variables);
  }

  /** Pastes the commands below a heading. */
  follow(heading: string): Promise<string> {
    return this.paste(this.code(heading));
  }
}
