import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';

/** Root owns every file, and the order and times are fixed, so that the same files give the same archive. */
const OPTIONS =
  process.platform === 'linux'
    ? ['--sort=name', '--mtime=2026-01-01 00:00Z', '--owner=0', '--group=0', '--numeric-owner', '--mode=a+rX']
    : ['--uid=0', '--gid=0', '--no-xattrs'];

/** Packs entries of a directory. A file name that ends in .gz is compressed. */
export function packDirectory(directory, entries, file) {
  execFileSync('tar', [...OPTIONS, file.endsWith('.gz') ? '-czf' : '-cf', file, '-C', directory, ...entries]);
}

export async function sha256File(file) {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file)) hash.update(chunk);
  return hash.digest('hex');
}
