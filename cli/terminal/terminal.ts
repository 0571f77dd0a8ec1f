import { basename, delimiter, dirname, relative } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { CommanderError } from 'commander';
import { toJson } from '#actors/pocket/rpc/core/json.ts';
import { withTokenName } from '#api/text/amounts.ts';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { forStream } from '#runtime/logging/journal.ts';
import { printable } from '#runtime/logging/printable.ts';
import { adviseOnOwner } from './home-owner.ts';
import { selectField } from './json-text.ts';

/** Exit codes shared by all commands. */
export const EXIT_OK = 0;
export const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

const PROGRESS_MS = 3_000;

/** The user's working directory. npm runs scripts in the package directory instead. */
function userDirectory(): string {
  return process.env.INIT_CWD ?? process.cwd();
}

/** How the user invokes this program, for commands that are printed to be pasted. */
export function programName(): string {
  const script = process.argv[1] ?? 'potoroo';
  // npx adds the program to the PATH of this process only.
  if (process.env.npm_lifecycle_event === 'npx') return `npx ${basename(script)}`;
  if ((process.env.PATH ?? '').split(delimiter).includes(dirname(script))) return basename(script);
  const here = displayPath(script);
  return shellWord(here.includes('/') && !here.startsWith('-') ? here : `./${here}`);
}

/** A path for display: relative if it is below the user's working directory. */
export function displayPath(path: string): string {
  const here = relative(userDirectory(), path) || '.';
  return here.startsWith('..') ? path : here;
}

/** As displayPath, for a command that the user pastes into a shell. */
export function shellPath(path: string): string {
  return shellWord(displayPath(path));
}

/** The value of `--field`, if it was given. */
let outputField: string | undefined;

const noted = new Set<string>();

/** Begins the output of a command. @param field makes `printJson` print this field instead of the whole value */
export function beginOutput(field: string | undefined): void {
  outputField = field;
  noted.clear();
}

/** Prints the result of a command to standard output: one line, or a list of lines. */
export function print(lines: string | readonly string[]): void {
  process.stdout.write(forStream('stdout', 'info', terminalText(lines)));
}

/** Prints progress, hints and warnings to standard error. */
export function note(lines: string | readonly string[]): void {
  const text = terminalText(lines);
  process.stderr.write(forStream('stderr', /^warning\b/.test(text) ? 'warn' : 'info', text));
}

/** As `note`, for something that a command may find out several times. */
export function noteOnce(line: string): void {
  if (!noted.has(line)) note(line);
  noted.add(line);
}

/** Returns a `note` for long work, which prints at most one line every few seconds. */
export function progressNotes(): (line: string) => void {
  let notedMs = performance.now();
  return (line) => {
    if (performance.now() - notedMs < PROGRESS_MS) return;
    notedMs = performance.now();
    note(line);
  };
}

/** All output passes through here. A line may quote the chain or a node, so it is escaped, line breaks included. */
export function terminalText(lines: string | readonly string[]): string {
  return (typeof lines === 'string' ? [lines] : lines).map((line) => `${printable(line)}\n`).join('');
}

/** Prints a value as one line of JSON, or the field of it that `--field` selects. */
export function printJson(value: unknown): void {
  printJsonText(toJson(value));
}

/** As printJson, for valid JSON text. Line breaks in it can only be white space between tokens. */
export function printJsonText(json: string): void {
  const line = json.trim().replace(/[\r\n]+/g, ' ');
  print(outputField === undefined ? line : selectField(line, outputField));
}

/** Errors in the arguments, which exit with code 2. */
const USAGE_CODES = new Set([
  'USAGE',
  'ADDRESS_INVALID',
  'AMOUNT_INVALID',
  'TX_AMOUNT_INVALID',
  'KEY_NAME_INVALID',
  'PEER_INVALID',
]);

/** Formats a commander error like all other errors: one line that begins with a code. */
export function usageText(text: string): string {
  return text.replace(/^error: /, 'error USAGE: ').replace(/\n\(Did/, ' (Did');
}

/** The checks that commands share with nodes know no token name. A quoted amount is the user's own text. */
const CHAIN_UNIT = /\d uPOKT\b(?!")/g;

/** Prints an error and returns the exit code. */
export function reportError(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_OK : EXIT_USAGE;
  const record = toErrorRecord(fileError(error));
  const { code, message } = record;
  const advice = adviseOnOwner(record);
  const text = message.replace(CHAIN_UNIT, withTokenName);
  // A bug report needs the stack. It comes first, so that the last line is always the coded error.
  const stack = code === INTERNAL_ERROR && error instanceof Error ? stackFrames(error) : [];
  const line = `error ${code}: ${advice === undefined ? text : `${text.replace(/\.$/, '')}. ${advice}`}`;
  process.stderr.write(forStream('stderr', 'error', terminalText([...stack, line])));
  return USAGE_CODES.has(code) ? EXIT_USAGE : EXIT_FAILED;
}

/** The stack without the message, which may hold line breaks of its own. */
function stackFrames({ stack = '', message }: Error): string[] {
  return stack.replace(message, '').split('\n').slice(1);
}

/** Wraps a file system error as FILE_UNUSABLE. Other errors are returned unchanged. */
function fileError(error: unknown): unknown {
  const { path, syscall, message } = (error ?? {}) as NodeJS.ErrnoException;
  if (!(error instanceof Error) || path === undefined || syscall === undefined) return error;
  return new CodedError('FILE_UNUSABLE', `${message}: check the path and its permissions`, { path }, { cause: error });
}

/** Asks for confirmation; only `yes` confirms. @throws USAGE without a terminal */
export async function confirm(question: string): Promise<boolean> {
  if (!process.stdin.isTTY)
    throw usageError(`there is no terminal to ask for confirmation. ${question} To confirm, pass --yes`);
  using terminal = createInterface({ input: process.stdin, output: process.stderr });
  return (await terminal.question(`${printable(question)} Type yes: `)).trim() === 'yes';
}

/** Asks before a key signs. For an unsigned transaction, `tx sign` asks later. @throws INTERRUPTED, USAGE */
export async function confirmSigning(
  question: string,
  flags: { yes: boolean; generateOnly?: boolean; dryRun?: boolean },
): Promise<void> {
  if (flags.yes || flags.generateOnly || flags.dryRun || (await confirm(question))) return;
  throw new CodedError('INTERRUPTED', 'nothing was signed');
}

export function usageError(message: string): CodedError {
  return new CodedError('USAGE', message);
}
