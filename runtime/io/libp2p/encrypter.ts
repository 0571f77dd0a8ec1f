import { noise } from '@libp2p/noise';
import { privateMembers } from './private-members.ts';

/** The private parts of a Noise connection that this file patches. They are why the version is pinned. */
interface NoiseConnection {
  readonly decoder: { lengthDecoder(data: { readonly length: number; getUint16(at: number): number }): number };
  encrypt(plaintext: unknown): { subarray(): Uint8Array };
}

/** The maximum frame length. Returning it makes the decoder wait for more data. */
const MAX_FRAME_BYTES = 65_535;

/**
 * Noise with two patches. First, the stock decoder detects the end of its buffer by catching an exception after every
 * frame, which costs 16 µs per message. Second, the parts of an encrypted message are joined. The transport would
 * spend a system call and a TCP segment on each: length, header, payload and tag.
 */
export function createEncrypter(): ReturnType<typeof noise> {
  const make = noise();
  return (components) => {
    const made = make(components);
    for (const side of ['secureInbound', 'secureOutbound'] as const) {
      const secure = made[side].bind(made);
      made[side] = async (...options) => {
        const secured = await secure(...options);
        patch(privateMembers<NoiseConnection>('noise', secured.connection, { decoder: 'object', encrypt: 'function' }));
        return secured;
      };
    }
    return made;
  };
}

function patch(connection: NoiseConnection): void {
  const { decoder } = connection;
  privateMembers<typeof decoder>('noise', decoder, { lengthDecoder: 'function' });
  decoder.lengthDecoder = (data) => (data.length < 2 ? MAX_FRAME_BYTES : data.getUint16(0));
  const encrypt = connection.encrypt.bind(connection);
  connection.encrypt = (plaintext) => encrypt(plaintext).subarray();
}
