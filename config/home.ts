import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import { parseKeyFile } from '#keys/key-format.ts';
import { CodedError } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { type HomeLayout, homeLayout } from './home-layout.ts';
import type { NodeConfigInput } from './schema.ts';

/** @param genesis the text of the new home's genesis file @throws HOME_EXISTS */
export function requireNoHome(layout: HomeLayout, genesis: string): void {
  const { home } = layout;
  if (existsSync(layout.config)) {
    throw new CodedError(
      'HOME_EXISTS',
      `${home} is already a node home: choose another directory. To give it another genesis file, run \`potoroo genesis relaunch\``,
      { home },
    );
  }
  if (existsSync(layout.genesis) && readFileSync(layout.genesis, 'utf8') !== genesis) {
    throw new CodedError('HOME_EXISTS', `${layout.genesis} belongs to another network: choose another directory`, {
      home,
    });
  }
}

/**
 * Creates a node home. config.json is written last, so a directory that has it is complete. A validator key that is
 * given must be new. Without one, the existing key is used.
 * @throws HOME_EXISTS
 */
export function createHome(
  directory: string,
  contents: { config: NodeConfigInput; genesis: string; validatorKey?: string },
): HomeLayout {
  const layout = homeLayout(directory);
  requireNoHome(layout, contents.genesis);
  // Not 0700: the embedded database may run as another user, which must be able to traverse the directory.
  mkdirSync(layout.home, { recursive: true });
  for (const secret of [layout.keys, layout.signer]) mkdirSync(secret, { recursive: true, mode: 0o700 });
  for (const open of [layout.logs, layout.run]) mkdirSync(open, { recursive: true });
  writeFileSync(layout.genesis, contents.genesis);
  if (contents.validatorKey !== undefined) {
    writeSecret(layout.validatorKey, contents.validatorKey);
    writeMark(layout.unusedKeyMark, parseKeyFile(contents.validatorKey, layout.validatorKey).address);
  }
  writeConfig(layout, contents.config);
  return layout;
}

/** Replaces config.json atomically. Only the owner can read it, because `database.url` may contain a password. */
export function writeConfig(layout: HomeLayout, config: NodeConfigInput): void {
  writeFileAtomically(layout.config, `${JSON.stringify(config, null, 2)}\n`, 0o600);
}

function writeSecret(path: string, text: string): void {
  writeFileAtomically(path, text, 0o600);
  // A umask only removes permissions, but an earlier file with the same name may have had wider ones.
  chmodSync(path, 0o600);
}
