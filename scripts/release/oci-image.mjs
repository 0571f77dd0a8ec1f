/** Writes an image of one layer in the OCI layout, with the extra names that Docker and containerd read. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HOME, USER } from './root-file-system.mjs';
import { packDirectory, sha256File } from './tar.mjs';

const TYPE = 'application/vnd.oci.image';
const PLATFORM = { os: 'linux', architecture: process.arch === 'x64' ? 'amd64' : process.arch };

/**
 * @param files the image's root directory
 * @param name repository and tag
 * @param config the `config` section of an OCI image configuration
 */
export async function writeImage(file, files, name, config) {
  const layout = `${files}-layout`;
  mkdirSync(join(layout, 'blobs/sha256'), { recursive: true });
  const { layer, diffId } = await addLayer(layout, files);
  const configuration = await addJson(layout, 'config', {
    ...PLATFORM,
    config: { User: USER, ...config },
    rootfs: { type: 'layers', diff_ids: [diffId] },
  });
  const manifest = await addJson(layout, 'manifest', {
    schemaVersion: 2,
    mediaType: `${TYPE}.manifest.v1+json`,
    config: configuration,
    layers: [layer],
  });
  const annotations = {
    'io.containerd.image.name': `docker.io/library/${name}`,
    'org.opencontainers.image.ref.name': name.split(':')[1],
  };
  const entries = {
    'oci-layout': { imageLayoutVersion: '1.0.0' },
    'index.json': { schemaVersion: 2, manifests: [{ ...manifest, platform: PLATFORM, annotations }] },
    'manifest.json': [{ Config: pathOf(configuration), RepoTags: [name], Layers: [pathOf(layer)] }],
  };
  for (const [entry, value] of Object.entries(entries)) writeFileSync(join(layout, entry), JSON.stringify(value));
  packDirectory(layout, readdirSync(layout), file);
}

async function addLayer(layout, files) {
  const tar = join(layout, 'layer.tar');
  packDirectory(files, readdirSync(files), tar);
  // The home is the only directory that the user owns. A new volume inherits that.
  mkdirSync(join(files, HOME), { recursive: true });
  const [owner, group] = USER.split(':');
  execFileSync('tar', [
    `--owner=${owner}`,
    `--group=${group}`,
    '--numeric-owner',
    '--mode=0700',
    '--mtime=@0',
    '-rf',
    tar,
    '-C',
    files,
    HOME.slice(1),
  ]);
  const diffId = `sha256:${await sha256File(tar)}`;
  execFileSync('gzip', ['--no-name', tar]);
  return { layer: await addBlob(layout, `${TYPE}.layer.v1.tar+gzip`, `${tar}.gz`), diffId };
}

function addJson(layout, kind, value) {
  const file = join(layout, 'blob.json');
  writeFileSync(file, JSON.stringify(value));
  return addBlob(layout, `${TYPE}.${kind}.v1+json`, file);
}

/** Moves a file to its address, and returns its descriptor. */
async function addBlob(layout, mediaType, file) {
  const descriptor = { mediaType, digest: `sha256:${await sha256File(file)}`, size: statSync(file).size };
  renameSync(file, join(layout, pathOf(descriptor)));
  return descriptor;
}

function pathOf({ digest }) {
  return `blobs/${digest.replace(':', '/')}`;
}
