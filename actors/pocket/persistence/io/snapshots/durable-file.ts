import { open } from 'node:fs/promises';

/** Writes and syncs a file. Its name is durable only after its directory is synced. */
export async function writeDurable(path: string, bytes: Uint8Array): Promise<void> {
  const file = await open(path, 'w');
  try {
    await file.writeFile(bytes);
    await file.datasync();
  } finally {
    await file.close();
  }
}
