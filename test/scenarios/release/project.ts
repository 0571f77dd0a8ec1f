/** A user's project outside any checkout, which has installed `potoroo`, the client, Vite, Vitest and the newest Node.js. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { outputOf } from '#test/support/command.ts';
import { ROOT, readPage } from '#test/support/pages.ts';
import { CLIENT_TARBALL } from './build.ts';

const VITE = 'vite@8.4.6';
const VITEST = 'vitest@5.1.2';
export const TSC = join(ROOT, 'node_modules/typescript/bin/tsc');
/** No types of the DOM, Node.js or other packages, and every declaration file is checked. */
export const COMPILER_OPTIONS = {
  strict: true,
  target: 'es2022',
  lib: ['es2022'],
  module: 'nodenext',
  types: [],
  skipLibCheck: false,
};
export const NODE_TYPES = { types: ['node'], typeRoots: [join(ROOT, 'node_modules/@types')] };

/** What is large, or changed by other tests. `dist/one-thread` stays, to show that it is not packed. */
const NOT_COPIED =
  /^(\.git|\.cache|localnet|release|(.*\/)?node_modules|operator\/dist|dist\/(compile-cache|[\w-]+\/compiled))$/;

/** Private files that a checkout may have: keys, homes and networks. */
const PRIVATE = ['home/keys/validator.json', 'keys/node.key', 'localnet/node-1/signer/record', 'docs/operate/me.key'];

const PROGRAM = `
import { genesisValidators, hasCode, parseGenesis, parseStateProof, type Trust, trustGenesis } from 'potoroo/light-client';
import type { StateProofJson } from 'potoroo/light-client';

export const height = (json: StateProofJson): number => json.height;
// @ts-expect-error a number is not a string: the types are there
export const text = (json: StateProofJson): string => json.height;
export const trust = (genesis: string): Trust => trustGenesis(parseGenesis(genesis));
export const count = (genesis: string): number => genesisValidators(parseGenesis(genesis)).list.length;
export const refused = (json: unknown): boolean => {
  try {
    return parseStateProof(json) === undefined;
  } catch (error) {
    return hasCode(error, 'PROOF_MALFORMED');
  }
};
`;

export interface Project {
  readonly directory: string;
  /** The result of `npm pack`, and the copy of the checkout in which it ran. */
  readonly packed: { readonly checkout: string; readonly tarball: string; readonly files: string[] };
  /** The environment of a shell in the project: the package's command and the newest Node.js come first. */
  readonly shellEnv: NodeJS.ProcessEnv;
  /** Runs a command that must succeed, and returns its output. */
  run(command: readonly string[], env?: NodeJS.ProcessEnv): Promise<string>;
  write(path: string, text: string): void;
}

export function workIn(directory: string): Pick<Project, 'directory' | 'run' | 'write'> {
  return {
    directory,
    run: (command, env = process.env) => outputOf(command, { cwd: directory, env }),
    write: (path, text) => writeWithParents(join(directory, path), text),
  };
}

export async function installProject(scratch: string): Promise<Project> {
  const directory = join(scratch, "Zoë's node");
  const project: Project = {
    ...workIn(directory),
    packed: await pack(join(scratch, 'checkout')),
    shellEnv: { ...process.env, PATH: `${join(directory, 'node_modules', '.bin')}:${process.env.PATH}` },
  };
  // The package `node` needs its install script. Potoroo must work with or without its own.
  project.write('package.json', JSON.stringify({ private: true, type: 'module', allowScripts: { node: true } }));
  const packages = [project.packed.tarball, CLIENT_TARBALL, VITE, VITEST, 'node@latest'];
  await project.run(['npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...packages]);
  await compilePrograms(project);
  return project;
}

async function pack(checkout: string): Promise<Project['packed']> {
  cpSync(ROOT, checkout, { recursive: true, filter: (path) => !NOT_COPIED.test(relative(ROOT, path)) });
  for (const path of PRIVATE) writeWithParents(join(checkout, path), 'secret');
  // Skip the build, because this checkout is already built.
  const stdout = await outputOf(['npm', 'pack', '--ignore-scripts', '--json'], { cwd: checkout });
  await outputOf(['npm', 'run', 'postpack'], { cwd: checkout });
  const [{ filename, files }] = JSON.parse(stdout) as [{ filename: string; files: { path: string }[] }];
  return { checkout, tarball: join(checkout, filename), files: files.map(({ path }) => path) };
}

/** Writes program.js, and manual-NAME.js for each function that the client's manual exports. */
async function compilePrograms({ run, write }: Project): Promise<void> {
  const pages = ['docs/develop/client.md', 'docs/develop/exchange.md', 'docs/reference/client-behaviour.md']
    .map(readPage)
    .join('\n');
  const sources = new Map([['program.ts', PROGRAM]]);
  for (const [, source] of pages.matchAll(/^```ts\n(.*?)^```$/gms)) {
    const [, name] = /^export (?:async )?function (\w+)/m.exec(source!)!;
    sources.set(`manual-${name}.ts`, source!);
  }
  for (const [file, source] of sources) write(file, source);
  write('tsconfig.json', JSON.stringify({ compilerOptions: COMPILER_OPTIONS, files: [...sources.keys()] }));
  await run([process.execPath, TSC]);
}

function writeWithParents(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
