import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

/** Reads a vector file, compressed or not. @throws file system and parser errors */
export function readVectors(file: string | URL): object {
  const data = readFileSync(file);
  const content: unknown = JSON.parse((String(file).endsWith('.gz') ? gunzipSync(data) : data).toString());
  if (typeof content !== 'object' || content === null) throw new Error('not an object: these are no vectors');
  return content;
}
