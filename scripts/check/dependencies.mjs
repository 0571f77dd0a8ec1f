/** Checks that `dependencies` lists the libraries that ship, so that `npm audit --omit=dev` covers the built product. */
import { readFileSync } from 'node:fs';

/** A compiler. The SBOM lists it for the standard library that it links into the kernels. */
const COMPILER = 'assemblyscript';

const read = (file) => JSON.parse(readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8'));
const { dependencies, devDependencies } = read('package.json');
const shipped = read('dist/sbom.cdx.json').components.filter(({ name }) => name !== COMPILER);
const audited = Object.entries(read('package-lock.json').packages).filter(([, { dev }]) => !dev);

const isShipped = ([name, version]) => shipped.some((one) => one.name === name && one.version === version);
const isAudited = ({ name, version }) =>
  audited.some(([path, entry]) => path.endsWith(`node_modules/${name}`) && entry.version === version);

const faults = [
  ...Object.entries(dependencies)
    .filter((entry) => !isShipped(entry))
    .map(([name, version]) => `${name} ${version} does not ship: pin the built version, or move it to devDependencies`),
  ...Object.entries(devDependencies)
    .filter(isShipped)
    .map(([name]) => `${name} ships: move it to dependencies`),
  ...shipped
    .filter((one) => !isAudited(one))
    .map(({ name }) => `${name} ships, but package-lock.json has it only for development`),
];
for (const fault of faults) console.error(fault);
if (faults.length > 0) {
  console.error('After editing package.json, run `npm install` and `npm run build`');
  process.exit(1);
}
console.error(`dependencies: ${Object.keys(dependencies).length}, all shipped`);
