import { constants, fstatSync } from 'node:fs';
import { type Logo, MAX_LOGO_BYTES } from '#actors/pocket/rpc/config.ts';
import { findLogoFormat } from '#actors/pocket/rpc/core/chain-identity.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { readBytes } from '#runtime/io/files/file.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import type { NodeConfig } from './schema.ts';

const KEY = 'rpc.chain.logo_file';
const FIX = `Use a PNG, JPEG or WebP image of at most ${MAX_LOGO_BYTES / 1024} KiB. SVG is refused because it can hold scripts`;

/**
 * Reads the chain's logo once, before any actor starts, so that a later change of the file cannot fail one.
 * @throws CONFIG_INVALID
 */
export function readLogo({ rpc: { page, chain } }: NodeConfig): Logo | undefined {
  const file = chain?.logo_file;
  if (!page || !file) return undefined;
  try {
    const bytes = readRegularFile(file);
    const format = findLogoFormat(bytes);
    if (format === undefined) throw new Error(`${file} has another format`);
    return { format, base64: bytes.toString('base64') };
  } catch (cause) {
    const message = `${KEY}: ${toErrorRecord(cause).message}. ${FIX}`;
    throw new CodedError('CONFIG_INVALID', message, { key: KEY, value: file, fix: FIX }, { cause });
  }
}

function readRegularFile(name: string): Buffer {
  // Opening a pipe would wait for its writer.
  using file = openForReading(name, constants.O_NONBLOCK);
  if (!fstatSync(file.fd).isFile()) throw new Error(`${name} is not a file`);
  return readBytes(file.fd, { name, code: 'CONFIG_INVALID', maxBytes: MAX_LOGO_BYTES });
}
