import { withEd25519Kernel } from './kernel.ts';
import type { SignedMessage } from './verify-format.ts';

/**
 * True if a signature satisfies the cofactorless equation, the rule of networks that verify signatures one by one.
 * Only a key's owner can make a signature that passes `ed25519/ed25519.ts` but fails here. A node that accepted one
 * would fork away from such a network. So would one that used `node:crypto`, which refuses points of small order in
 * some versions of Node.js.
 * @throws CodedError KERNEL_MISSING, KERNEL_FAILED
 */
export function verifyPlain(item: SignedMessage): boolean {
  return withEd25519Kernel((kernel) => kernel.verifyPlain(item));
}
