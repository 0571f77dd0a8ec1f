/** Works out which npm packages an installation needs beside the bundles. */
import { posix } from 'node:path';

/** The `dependencies` that load files from their own directory at run time. All others are bundled. */
export const UNBUNDLED = ['piscina'];

/**
 * The directories of the unbundled and the optional dependencies, and of all that they need.
 * @param packages that field of package-lock.json
 */
export function installedPackages(packages) {
  const direct = [...UNBUNDLED, ...Object.keys(packages[''].optionalDependencies)];
  const directories = new Set(direct.map((name) => locate(packages, '', name)));
  // The loop also visits what it adds.
  for (const directory of directories) {
    const { dependencies, optionalDependencies } = packages[directory];
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      directories.add(locate(packages, directory, name));
    }
  }
  return directories;
}

/** Finds a package as Node.js does: in the nearest node_modules. */
function locate(packages, from, name) {
  const directory = posix.join(from, 'node_modules', name);
  if (directory in packages) return directory;
  if (from === '.') throw new Error(`package-lock.json lacks ${name}. Run: npm install --package-lock-only`);
  return locate(packages, posix.dirname(from), name);
}
