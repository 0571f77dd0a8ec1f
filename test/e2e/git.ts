import { execFileSync } from 'node:child_process';

/** Enough for the names of all files in thousands of commits. */
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/** The lines that Git prints, or null if it fails: it may be missing, and a source archive has no history. */
function git(repository: string, ...args: string[]): string[] | null {
  try {
    const options = { cwd: repository, encoding: 'utf8', stdio: 'pipe', maxBuffer: MAX_OUTPUT_BYTES } as const;
    return execFileSync('git', args, options).split('\n').filter(Boolean);
  } catch {
    return null;
  }
}

export function hasCommit(repository: string, ref: string): boolean {
  return git(repository, 'rev-parse', '--verify', '--end-of-options', `${ref}^{commit}`) !== null;
}

/** The start of HEAD's hash as a number, or 0 without history. */
export function numberOfHead(repository: string): number {
  return Number.parseInt(git(repository, 'rev-parse', 'HEAD')?.[0]?.slice(0, 8) ?? '0', 16);
}

/**
 * The commit to compare with, or null if the history does not tell. It is where the branch left the remote's default
 * branch. In a fresh clone that is HEAD itself, and nothing records which commits are new. The base is then the commit
 * that set the previous version, because every change of behaviour raises the version.
 */
export function findBase(repository: string): string | null {
  const [head] = git(repository, 'rev-parse', 'HEAD') ?? [];
  const [fork] = git(repository, 'merge-base', 'HEAD', 'origin/HEAD') ?? [];
  if (fork !== undefined && fork !== head) return fork;
  return git(repository, 'log', '-2', '--format=%H', '-G^  "version":', '--', 'package.json')?.[1] ?? null;
}

/** The paths that have changed since a commit, the most recent first. Uncommitted changes are the most recent. */
export function listChanges(repository: string, base: string): string[] {
  const commands = [
    ['diff', '--name-only', '--no-renames', 'HEAD'],
    ['ls-files', '--others', '--exclude-standard'],
    ['log', '--format=', '--name-only', '--no-renames', `${base}..HEAD`],
  ];
  return [...new Set(commands.flatMap((args) => git(repository, ...args) ?? []))];
}
