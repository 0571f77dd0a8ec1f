import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { BIN } from '../../test/support/command.ts';

/** Runs `potoroo` and blocks until it exits, so this process must not be its server. */
export function potorooSync(parameters: readonly string[], options: SpawnSyncOptions = {}) {
  return spawnSync(process.execPath, [BIN, ...parameters], { input: '', ...options, encoding: 'utf8' });
}
