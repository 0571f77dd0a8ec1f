/** Works out from esbuild's metafiles which npm packages are compiled into the product. */

const PACKAGE_DIRECTORY = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;

/** The compiler links its runtime and standard library into the WebAssembly kernels. */
const KERNEL_RUNTIME = 'node_modules/assemblyscript/std/assembly/rt/stub.ts';

/**
 * @returns a map from each package directory to its bundled files, sorted, with paths relative to the project root
 */
export function bundledPackages(metafiles, { hasKernels = true } = {}) {
  const inputs = metafiles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap((output) => Object.entries(output.inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .map(([path]) => path);
  const packages = new Map();
  for (const file of [...new Set(hasKernels ? [KERNEL_RUNTIME, ...inputs] : inputs)].sort()) {
    const directory = PACKAGE_DIRECTORY.exec(file)?.[0];
    if (directory !== undefined) packages.set(directory, [...(packages.get(directory) ?? []), file]);
  }
  return packages;
}
