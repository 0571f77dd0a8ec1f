const BLOCK_BYTES = 512;

/** Packs files into one directory of a POSIX tar archive. @param files by name, of up to 100 bytes */
export function packTar(directory: string, files: ReadonlyMap<string, string>, timeMs: number): Buffer {
  const entries = [...files].flatMap(([name, text]) => {
    const content = Buffer.from(text);
    const padding = Buffer.alloc((BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES);
    return [createHeader(directory, name, content.length, timeMs), content, padding];
  });
  return Buffer.concat([...entries, Buffer.alloc(2 * BLOCK_BYTES)]);
}

function createHeader(directory: string, name: string, bytes: number, timeMs: number): Buffer {
  const header = Buffer.alloc(BLOCK_BYTES);
  const octal = (value: number, width: number): string => `${value.toString(8).padStart(width - 1, '0')}\0`;
  const [mode, owner, checksumPlace, regularFile] = [octal(0o600, 8), octal(0, 8), ' '.repeat(8), '0'];
  const [size, time] = [octal(bytes, 12), octal(Math.floor(timeMs / 1_000), 12)];
  header.write(name, 0, 100);
  header.write([mode, owner, owner, size, time, checksumPlace, regularFile].join(''), 100);
  header.write('ustar\x0000', 257);
  header.write(directory, 345, 155);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(octal(checksum, 7), 148);
  return header;
}
