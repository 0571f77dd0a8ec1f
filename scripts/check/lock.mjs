/**
 * Checks that the lock files pin every package. An entry without `integrity` is installed unverified, and npm omits the
 * field when it writes the file over an older install. `resolved` URLs are refused, because each user has their own
 * registry.
 */
import { readFileSync } from 'node:fs';

const FILES = [
  'package-lock.json',
  'operator/package-lock.json',
  'bench/peers/package-lock.json',
  'test/scenarios/relays/clients/package-lock.json',
  'test/scenarios/wallet/metamask/package-lock.json',
];

const faults = FILES.flatMap((file) => {
  const { packages } = JSON.parse(readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8'));
  const entries = Object.entries(packages).filter(([path]) => path !== '');
  if (entries.length === 0) return [`${file}: has no packages`];
  return entries.flatMap(([path, { integrity, resolved }]) => [
    ...(integrity === undefined ? [`${file}: ${path} has no integrity`] : []),
    ...(resolved === undefined ? [] : [`${file}: ${path} has a resolved URL: ${resolved}`]),
  ]);
});
for (const fault of faults) console.error(fault);
if (faults.length > 0) {
  console.error('To regenerate it, delete node_modules and these entries, then run `npm install --package-lock-only`');
  process.exit(1);
}
console.error(`lock files: ${FILES.length}, every package with its hash`);
