import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { outputOf } from './command.ts';

/** The checkout. */
export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** A block waits for a few transactions, on a busy machine. */
const PASTE_LIMIT_MS = 300_000;

/** The README, the manual and the deployment files, as paths relative to the root. */
export function pages(): string[] {
  const below = (directory: string, ending: RegExp) =>
    listDirectory(join(ROOT, directory), { recursive: true })
      .filter((name) => ending.test(name))
      .map((name) => join(directory, name));
  const manual = below('docs', /\.md$/).filter((page) => !page.startsWith(join('docs', 'reference')));
  return ['README.md', 'CONTRIBUTING.md', ...manual, ...below('deploy', /\.(service|yaml)$|Dockerfile$/)];
}

/** @param page a path relative to the root */
export function readPage(page: string): string {
  return readFileSync(join(ROOT, page), 'utf8');
}

/** The blocks of a page that a reader pastes into a shell. */
export function shellBlocks(page: string): string[] {
  return [...readPage(page).matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block]) => block!);
}

/** A `PATH` on which `potoroo` is the command of this checkout. */
export const PATH_WITH_POTOROO = `${join(ROOT, 'bin')}:${process.env.PATH}`;

/** Runs commands in a directory, and returns their output. Variables last until the next call, as in one terminal. */
export function pasteIntoShell(directory: string, commands: string, variables = {}): Promise<string> {
  const names = [...commands.matchAll(/^(\w+)=/gm)].map(([, name]) => name);
  // A variable that precedes a command is not set afterwards.
  const save = names.map((name) => `declare -p ${name} >> .variables 2> /dev/null || true`);
  const script = ['set -eu; touch .variables; source ./.variables', commands, ...save].join('\n');
  const env = { ...process.env, PATH: PATH_WITH_POTOROO, ...variables };
  return outputOf(['bash', '-c', script], { cwd: directory, env, timeout: PASTE_LIMIT_MS });
}

/** Answers the questions that these commands would ask on a terminal. */
export function confirmed(commands: string): string {
  return commands.replaceAll(/potoroo (?:tx sign|tx batch|group approve|account send-many)/g, '$& --yes');
}

/** The code blocks of one language, by the heading above them. */
export function codeBlocks(page: string, language: string): Map<string, string> {
  const blocks = new Map<string, string>();
  let heading = '';
  for (const [, title, kind, code] of readPage(page).matchAll(/^#+ (.*?)$|^```(\w*)\n(.*?)^```$/gms)) {
    heading = title ?? heading;
    if (kind === language) blocks.set(heading, (blocks.get(heading) ?? '') + code);
  }
  return blocks;
}

/** The `potoroo` commands of a page, from code blocks and inline code. Continued lines are joined. */
export function commandLines(page: string): string[] {
  const text = readPage(page).replaceAll(/\\\n\s*/g, '');
  const isManual = page.endsWith('.md');
  const blocks = isManual
    ? [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)].flatMap(([, language, block]) =>
        language === 'sql' ? [] : block!,
      )
    : [text];
  const quoted = isManual ? [...text.matchAll(/`((?:bin\/)?potoroo [^`\n]+)`/g)].map(([, line]) => line!) : [];
  const lines = [...blocks.flatMap((block) => block.split('\n')), ...quoted];
  return lines.flatMap((line) => /(?:^|\s)(?:bin\/)?potoroo (?!-|potoroo )[a-z].*/.exec(line)?.[0].trim() ?? []);
}
