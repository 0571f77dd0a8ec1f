import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { HomeLayout } from '#config/home-layout.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { outputOf } from './command.ts';

/** The files of an archive of `potoroo debug dump` by name, as the system's tar reads them. */
export async function unpackDump(archive: string): Promise<Map<string, string>> {
  const directory = temporaryDirectory();
  await outputOf(['tar', '-xzf', archive, '-C', directory, '--strip-components', '1']);
  return new Map(listDirectory(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]));
}

/** The first bytes of whatever is not public in a home's key files, in hex and in base64. */
export function listKeySecrets({ keys }: HomeLayout): string[] {
  const files = listDirectory(keys, { recursive: true }).filter((name) => /\.(?:json|key)$/.test(basename(name)));
  return files.flatMap((name) => {
    const content = readFileSync(join(keys, name));
    const text = content.toString().replace(/"(?:address|public_key)": *"\w+"/g, '');
    const secrets = text.match(/[0-9a-f]{64,}/g)?.map((hex) => Buffer.from(hex, 'hex')) ?? [content];
    return secrets.flatMap((bytes) => ['hex', 'base64'].map((form) => bytes.toString(form as 'hex', 0, 18)));
  });
}
