/** The homes that a command uses may belong to another user, usually to that of a service. */
import { type Stats, statSync } from 'node:fs';
import { basename, dirname, resolve, sep } from 'node:path';
import { type ErrorRecord, toErrorRecord } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { handOver } from '#runtime/io/files/hand-over.ts';
import { findAccount } from '#runtime/io/process/account.ts';
import { forStream } from '#runtime/logging/journal.ts';
import { printable } from '#runtime/logging/printable.ts';
import { withoutPassword } from '#runtime/logging/secrets.ts';

/** The path in the message of a system error, which other errors quote. */
const DENIED_PATH = /\b(?:EACCES|EPERM): [^']*'(.+?)'(?![\w/])/;
/** Their values may be relative to a directory that the home's owner cannot enter. */
const PATH_OPTIONS = /^(--(?:home|dir|keys-dir|config))(?:=(.*))?$/s;

/** Absolute paths. A command names only a few. */
const homes = new Set<string>();

/** Declares that the command uses this home. If root runs it, the files that it creates there go to the home's owner. */
export function useHome(home: string): void {
  if (homes.size === 0 && process.getuid?.() === 0) process.on('exit', handOverHomes);
  homes.add(resolve(home));
}

/** This happens at the exit. A command that may be killed before then calls it earlier too. */
export function handOverHomes(): void {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return;
  for (const home of homes) {
    try {
      if (statSync(home, { throwIfNoEntry: false })?.uid) handOver(home, performance.timeOrigin);
    } catch (error) {
      const problem = `warning: cannot give root's new files in ${home} to its owner (${toErrorRecord(error).message})`;
      process.stderr.write(forStream('stderr', 'warn', `${printable(problem)}\n`));
    }
  }
}

/** If a file's owner caused the error, returns a sentence that ends with the command that helps. */
export function adviseOnOwner({ message, data }: ErrorRecord): string | undefined {
  const self = process.getuid?.();
  const denied = typeof data.foreign_path === 'string' ? data.foreign_path : DENIED_PATH.exec(message)?.[1];
  if (self === undefined || denied === undefined) return undefined;
  const path = resolve(denied);
  const home = [...homes].find((one) => 'foreign_path' in data || `${path}${sep}`.startsWith(`${one}${sep}`));
  if (home === undefined) return undefined;
  const { uid } = findNearest(home);
  if (uid !== self) return `Run the command as the owner of ${home}: ${commandAs(uid, home)}`;
  const wanted = typeof data.owner === 'number' ? data.owner : self;
  const blocker = findNearest(path);
  if (blocker.uid === wanted) return undefined;
  return `To give it to the right user, run: sudo chown -R ${findAccount(wanted)?.name ?? wanted} ${shellWord(blocker.path)}`;
}

/** The path itself, or the nearest directory above it that this user can see. */
function findNearest(path: string): Pick<Stats, 'uid'> & { path: string } {
  try {
    return { path, uid: statSync(path).uid };
  } catch {
    return findNearest(dirname(path));
  }
}

/** This command line for another user. sudo replaces `PATH`, and drops the variables that it is not told to keep. */
function commandAs(uid: number, home: string): string {
  const { POTOROO_HOME: named, ...others } = process.env;
  const kept = Object.keys(others).filter((name) => /^POTOROO_\w+$/.test(name));
  // The launcher finds the system's Node.js, and that of the release archive.
  const isFound = process.execPath === '/usr/bin/node' || basename(dirname(process.execPath)) === 'libexec';
  const args = withAbsolutePaths(process.argv.slice(2)).map((word) =>
    URL.canParse(word) ? withoutPassword(word) : word,
  );
  const isImplied = !args.some((word) => PATH_OPTIONS.test(word));
  const words = [
    ...['sudo', '-u', findAccount(uid)?.name ?? `#${uid}`],
    ...(kept.length > 0 ? [`--preserve-env=${kept.join(',')}`] : []),
    ...(named || isImplied ? ['env', `POTOROO_HOME=${resolve(named || home)}`] : []),
    ...(isFound ? [] : [process.execPath]),
    process.argv[1]!,
    ...args,
  ];
  return words.map(shellWord).join(' ');
}

function withAbsolutePaths(args: readonly string[]): string[] {
  return args.map((word, index) => {
    const [, option, value] = PATH_OPTIONS.exec(word) ?? [];
    if (value !== undefined) return `${option}=${resolve(value)}`;
    const before = PATH_OPTIONS.exec(args[index - 1] ?? '');
    return before !== null && before[2] === undefined ? resolve(word) : word;
  });
}
