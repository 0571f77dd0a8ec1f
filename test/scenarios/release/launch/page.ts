/** The launch page up to the network file, as four founders on one machine follow it. */

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromBech32 } from '#chain/encoding/address-text.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { outputOf } from '#test/support/command.ts';
import { codeBlocks } from '#test/support/pages.ts';
import { findProgram } from '#test/support/programs.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const PAGE = 'docs/network/launch.md';
const NAMES = ['acme', 'birch', 'cedar', 'dune'];
export const BUILD = '3. Build the genesis file';

/** Without a terminal, there is no prompt for a password, and nowhere to show the words. */
const NO_TERMINAL = `potoroo() {
  if [ "$1" = keys ]; then set -- "$@" --unencrypted --mnemonic-out "$HOME/$4.words"; fi
  command potoroo "$@"
}`;

export function blockOf(heading: string, language = 'sh'): string {
  return codeBlocks(PAGE, language).get(heading) ?? assert.fail(`${PAGE} has no ${language} block under "${heading}"`);
}

export function fieldOf(output: string, name: string): string {
  return new RegExp(`^${name} +(\\S+)$`, 'm').exec(output)?.[1] ?? assert.fail(`no ${name} in:\n${output}`);
}

/** A founder's computer or server: a user's home directory, which shares no file with another. */
class Machine {
  readonly directory: string;
  readonly #founder: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(directory: string, founder: string, env: NodeJS.ProcessEnv) {
    mkdirSync(directory, { recursive: true });
    this.directory = directory;
    this.#founder = founder;
    this.#env = { ...env, HOME: directory, POTOROO_HOME: undefined };
  }

  /** Runs commands of the page with this founder's name, and returns both output streams. */
  async paste(commands: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
    const script = ['set -eu; exec 2>&1', NO_TERMINAL, commands.replace(/acme/gi, this.#founder)].join('\n');
    const output = await outputOf([findProgram('bash')!, '--norc', '-c', script], {
      cwd: this.directory,
      env: { ...this.#env, ...variables },
    });
    if (this.#founder === NAMES[0]) console.log(output.replace(/^/gm, '       '));
    return output;
  }

  start(command: string): RunningProcess {
    return new RunningProcess(command.trim().split(' '), { cwd: this.directory, env: this.#env });
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.directory, file), text);
  }
}

export interface Founder {
  readonly name: string;
  readonly computer: Machine;
  readonly server: Machine;
  readonly output: string;
  readonly validator: string;
  readonly port: number;
}

/** Leaves the entries, the network file and the balances on every server. @param env has `potoroo` on its PATH */
export async function prepareFounders(directory: string, env: NodeJS.ProcessEnv): Promise<Founder[]> {
  const ports = await chooseAdditionalPorts([], NAMES.length);
  const prefix = fieldOf(blockOf(BUILD, 'yaml'), 'address_prefix:');
  const founders = await Promise.all(
    NAMES.map(async (name, index): Promise<Founder> => {
      const computer = new Machine(join(directory, `${name}-computer`), name, env);
      const server = new Machine(join(directory, name), name, env);
      const port = ports[index]!;
      const key = await computer.paste(blockOf('1. Create the key that owns your stake'));
      const [output, OUTPUT] = [fieldOf(key, 'address'), fieldOf(key, 'bech32')];
      assert.equal(fromBech32(OUTPUT, prefix), output, `${OUTPUT} is not an address of the page's network`);
      const entry = blockOf('2. Make your entry').replace(/--announce \S+/, `--announce 127.0.0.1:${port}`);
      const validator = fieldOf(await server.paste(entry, { OUTPUT }), 'validator');
      return { name, computer, server, output, validator, port };
    }),
  );
  for (const { server } of founders) {
    for (const from of founders)
      server.write(`${from.name}.yaml`, readFileSync(join(from.server.directory, `${from.name}.yaml`), 'utf8'));
    server.write('network.yaml', blockOf(BUILD, 'yaml'));
    server.write('balances.csv', blockOf(BUILD, 'csv'));
  }
  return founders;
}
