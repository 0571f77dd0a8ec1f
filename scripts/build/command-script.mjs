/**
 * Commands that send a few requests and exit spend most of their time loading. They get one script, which V8's code cache
 * can store. A script of all commands would be over twice as large, and slow where the cache cannot be written.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { deferredImports } from './deferred-imports.mjs';

/** Each is the name of a command, and of its directory in cli/commands/. `start` is here to save memory. */
const SCRIPT_COMMANDS = [
  'account',
  'actor',
  'governance',
  'group',
  'peer',
  'query',
  'referendum',
  'service',
  'session',
  'stake',
  'start',
  'status',
  'trace',
  'tx',
];

/** Modules that build schemas, and others that are slow to load and not always used. */
const DEFERRED =
  /^(#|[.#].*\/)(routes|chain|keys|config|load|local-network|sdk|wasm)\/|^(jsonc-parser|node:(crypto|https|tls|readline\/promises))$/;

/** Returns the outlines of cli/program.ts. */
export async function collectOutlines() {
  const { stdout } = await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'print-outlines.mjs')]);
  return JSON.parse(stdout);
}

/**
 * A command that has succeeded has compiled what it needs, and so has a mistyped one. A node has changed V8's flags, so
 * its cache would be useless.
 */
export function commandSource(outlines) {
  return `import './runtime/build-identity.ts';
import { runCommandLine } from './cli/run.ts';
if (shared.use !== 'start') process.on('exit', (code) => (code === 0 || shared.use === 'overview') && keepCode());
runCommandLine(${JSON.stringify(outlines)});`;
}

/** Leaves the other commands out. cli/program.ts loads only the one that was asked for. */
const onlyScriptCommands = {
  name: 'only-script-commands',
  setup({ onResolve }) {
    onResolve({ filter: /^\.\/commands\/[\w-]+\/command\.ts$/ }, ({ path }) =>
      SCRIPT_COMMANDS.includes(path.split('/')[2]) ? undefined : { path, external: true },
    );
  },
};

export function commandPlugins(root) {
  return [onlyScriptCommands, deferredImports(root, DEFERRED)];
}

/**
 * The text of main.js, which runs either the script or the modules of all commands. The script also prints the
 * overview, and refuses a mistyped name.
 * @param script its file name
 */
export function mainModule(script, outlines) {
  // The version needs so little that the modules are faster than a script without its cache.
  const others = [...Object.keys(outlines).filter((name) => !SCRIPT_COMMANDS.includes(name)), '-V', '--version'];
  return `const command = process.argv.slice(2).find((word) => word !== 'help' && word !== '--');
if (${JSON.stringify(others)}.includes(command)) await import('./commands.js');
else {
  const { runCompiled } = await import('./compiled-code.js');
  const use = ${JSON.stringify(SCRIPT_COMMANDS)}.includes(command) ? command : 'overview';
  runCompiled(new URL('./${script}', import.meta.url), { use, shared: { use } });
}
`;
}
