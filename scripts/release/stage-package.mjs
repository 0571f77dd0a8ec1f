/** Copies the files of the package `potoroo`, with the manifest that users get. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UNBUNDLED } from '../build/installed-packages.mjs';
import { reduceToLines } from './source-map.mjs';

/** Runs `npm pack` without scripts, and returns its report. Windows can start npm only through its script. */
export function npmPack(cwd, ...parameters) {
  const client = process.env.npm_execpath;
  const [command, ...leading] = client ? [process.execPath, client] : ['npm'];
  return JSON.parse(
    execFileSync(command, [...leading, 'pack', '--json', '--ignore-scripts', ...parameters], { cwd }),
  )[0];
}

/** Copies a file into a package. A source map loses its columns. */
export function copyShipped(source, target) {
  if (!source.endsWith('.map')) return cpSync(source, target);
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, JSON.stringify(reduceToLines(JSON.parse(readFileSync(source, 'utf8')))));
}

export function stagePackage(root, directory) {
  for (const { path } of npmPack(root, '--dry-run').files) copyShipped(join(root, path), join(directory, path));
  // The fields that are left out apply only to a checkout.
  const { scripts, devDependencies, overrides, ...manifest } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  );
  manifest.dependencies = Object.fromEntries(UNBUNDLED.map((name) => [name, manifest.dependencies[name]]));
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
}
