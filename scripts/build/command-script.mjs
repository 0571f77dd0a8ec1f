/**
 * Commands that send a few requests and exit spend most of their time loading. They get one script, which V8's code cache
 * can store. A script of all commands would be over twice as large, and slow where the cache cannot be written.
 */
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

/** A command that has succeeded has compiled what it needs. A node has changed V8's flags, so its cache would be useless. */
export const COMMAND_SOURCE = `import './runtime/build-identity.ts';
import { runCommandLine } from './cli/run.ts';
if (process.argv[2] !== 'start') process.on('exit', (code) => code === 0 && keepCode());
runCommandLine();`;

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

/** The text of main.js, which runs either the script or the modules of all commands. @param script its file name */
export function mainModule(script) {
  return `const command = process.argv[2];
if (${JSON.stringify(SCRIPT_COMMANDS)}.includes(command)) {
  const { runCompiled } = await import('./compiled-code.js');
  runCompiled(new URL('./${script}', import.meta.url), { use: command });
} else await import('./commands.js');
`;
}
