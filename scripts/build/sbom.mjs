/**
 * Builds the CycloneDX software bill of materials. In an installation, `npm audit` cannot see bundled packages; a
 * scanner that reads this file can.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installedPackages } from './installed-packages.mjs';

function packageUrl(name, version) {
  return `pkg:npm/${name.replace('@', '%40')}@${version}`;
}

function component(directory, { name, version, license, integrity, optional }, isBundled) {
  const packageName = name ?? directory.split('node_modules/').at(-1);
  const purl = packageUrl(packageName, version);
  const sha512 = Buffer.from(integrity.replace('sha512-', ''), 'base64').toString('hex');
  return {
    type: 'library',
    'bom-ref': purl,
    name: packageName,
    version,
    purl,
    scope: optional && !isBundled ? 'optional' : 'required',
    ...(license && { licenses: [{ expression: license }] }),
    ...(integrity.startsWith('sha512-') && { hashes: [{ alg: 'SHA-512', content: sha512 }] }),
    properties: [{ name: 'potoroo:bundled', value: String(isBundled) }],
  };
}

/**
 * Lists the bundled packages and those that npm installs beside Potoroo. There is no timestamp, so the file is
 * reproducible.
 * @param bundled the result of `bundledPackages`
 */
export function sbom(root, bundled) {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const installed = installedPackages(packages);
  const shipped = Object.entries(packages)
    .filter(([directory]) => bundled.has(directory) || installed.has(directory))
    .map(([directory, entry]) => component(directory, entry, bundled.has(directory)));
  // One version may be installed in several directories.
  const components = new Map(shipped.map((one) => [one.purl, one]));
  const { name, version, license } = packages[''];
  const purl = packageUrl(name, version);
  const document = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      component: { type: 'application', 'bom-ref': purl, name, version, purl, licenses: [{ expression: license }] },
    },
    components: [...components.values()],
    dependencies: [{ ref: purl, dependsOn: [...components.keys()] }],
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}
