import { closeSync, constants, openSync } from 'node:fs';

/**
 * Opens a file or a directory, for `using`. A writer keeps its `finally`: its close can fail with its write, as on a
 * full network disk, and `using` would then hide both errors in a SuppressedError.
 * @param flags further flags of `open`, such as O_NONBLOCK
 */
export function openForReading(path: string, flags = 0): { readonly fd: number } & Disposable {
  const fd = openSync(path, constants.O_RDONLY | flags);
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}
