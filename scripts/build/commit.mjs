/** Finds the commit that a source tree was taken from. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

const COMMIT = /^[0-9a-f]{40}(?:[0-9a-f]{24})?$/;

function readLine(path) {
  return existsSync(path) && statSync(path).isFile() ? readFileSync(path, 'utf8').trim() : '';
}

/** Requires .git in the root itself: Git would otherwise report the commit of an enclosing repository. */
function fromGit(root) {
  if (!existsSync(join(root, '.git'))) return '';
  return spawnSync('git', ['--git-dir=.git', 'rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).stdout?.trim();
}

/** A Docker build has neither the git program nor the objects, only HEAD and the refs. */
function fromRefs(root) {
  const head = readLine(join(root, '.git', 'HEAD'));
  if (!head.startsWith('ref: ')) return head;
  const ref = head.slice('ref: '.length);
  const packed = readLine(join(root, '.git', 'packed-refs')).split('\n');
  return readLine(join(root, '.git', ref)) || packed.find((line) => line.endsWith(` ${ref}`))?.split(' ')[0];
}

/** `git archive` writes the commit into this file (.gitattributes). */
function fromArchive(root) {
  return readLine(join(root, 'scripts/build/commit.txt'));
}

/**
 * @param override the value of POTOROO_COMMIT, for source trees that carry no commit
 * @returns the full commit hash, or undefined
 */
export function findCommit(root, override) {
  if (!override) return [fromGit(root), fromRefs(root), fromArchive(root)].find((found) => COMMIT.test(found));
  if (COMMIT.test(override)) return override;
  throw new Error(`POTOROO_COMMIT must be a full commit hash, as printed by \`git rev-parse HEAD\`: ${override}`);
}
