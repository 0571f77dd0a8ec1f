import { multiaddr } from '@multiformats/multiaddr';
import * as z from 'zod';
import type { Validator } from '#chain/consensus/validators.ts';

/** The `signer` section of the node configuration. */
export const signerConfigSchema = z.strictObject({
  key_file: z.string().min(1).describe('Path of the validator key file. Its mode must be 0600 or 0400'),
  password_file: z
    .string()
    .default('')
    .describe(
      'Path of a file whose first line is the password of key_file (mode 0600 or 0400). It is read whenever the signer starts. Leave empty if the key is not encrypted',
    ),
  record_file: z
    .string()
    .min(1)
    .describe(
      'Path of the safety record, which prevents double-signing. Keep it with the key. Never delete it or copy it to a second node',
    ),
  remote: z
    .string()
    .refine((text) => text === '' || isRemote(text), {
      error: (issue) =>
        `"${String(issue.input)}" is not a signer address with a peer id. Use the address that \`potoroo signer serve\` prints, for example /ip4/10.0.0.2/tcp/26659/p2p/<peer id>`,
    })
    .default('')
    .describe(
      'Multiaddress of a remote signer, including its peer id. If set, key_file and record_file are not used. If empty, the node signs locally',
    ),
  remote_key_file: z
    .string()
    .min(1)
    .describe(
      'Path of the key that authenticates this end of the remote signer connection. It is separate from the validator key and the node key, and is created on first use with mode 0600',
    ),
});
type SignerConfig = z.infer<typeof signerConfigSchema>;

/** The startup configuration of the actor. */
export interface SignerStart {
  /** Paths in it are absolute. */
  signer: SignerConfig;
  /** Network that the key signs for; the record is bound to it. */
  networkId: string;
  /** The genesis validator set. */
  validators: readonly Validator[];
  /** The home's mark of an unused key, which ends once there is a record. */
  unusedKeyMark?: string;
  /** Passwords to try if the key file is encrypted and no password_file is configured. */
  passwords?: readonly string[];
}

/** A TCP address that ends with a peer id. Without the id, anyone could impersonate the signer. */
function isRemote(text: string): boolean {
  try {
    const names = multiaddr(text)
      .getComponents()
      .map(({ name }) => name);
    return names.includes('tcp') && names.at(-1) === 'p2p';
  } catch {
    return false;
  }
}
