import { keysDirectory } from '../../client/find-key.ts';
import type { TargetFlags } from '../../client/resolve-node.ts';

/**
 * `keys` never looks in a local network that merely runs here. It asks no node, so it cannot tell on which network its
 * output will be used.
 */
export function inOwnDirectory(flags: TargetFlags): TargetFlags {
  return { ...flags, keysDir: keysDirectory(flags) };
}
