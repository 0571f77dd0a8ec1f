import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import type { Announcement } from '#chain/sync/announcement.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Frame } from '#runtime/formats/frame.ts';
import { FRAME_SYNC, FRAME_TIP } from '../frame-kinds.ts';
import { decodeBlockReply } from '../sync-response.ts';

/** The payload of FRAME_TIP: the height (8 bytes), the size of the block frame that follows (4) and the block hash. */
const SIZE_AT = 8;
const HASH_AT = 12;
const TIP_BYTES = HASH_AT + HASH_BYTES;

export function encodeTip({ height, blockHash, pushBytes }: Omit<Announcement, 'block'>): Uint8Array {
  const bytes = new Uint8Array(TIP_BYTES);
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, height);
  view.setUint32(SIZE_AT, pushBytes);
  bytes.set(blockHash, HASH_AT);
  return bytes;
}

/** Decodes the frames of one subscription: tips of rising height, each followed by its block if it states a size. */
export class AnnouncementReader {
  readonly #maxPushBytes: number;
  #last: Announcement | null = null;
  #isBlockDue = false;

  /** @param maxPushBytes 0 if the subscription is for tips only */
  constructor(maxPushBytes: number) {
    this.#maxPushBytes = maxPushBytes;
  }

  /** The size of the next frame's payload. */
  get nextBytes(): number {
    return this.#last && this.#isBlockDue ? this.#last.pushBytes : TIP_BYTES;
  }

  /** @throws PEER_PROTOCOL */
  read({ kind, payload }: Frame): Announcement {
    if (kind !== (this.#isBlockDue ? FRAME_SYNC : FRAME_TIP) || payload.length !== this.nextBytes) {
      throw violation('an unexpected frame');
    }
    if (this.#last && this.#isBlockDue) {
      this.#isBlockDue = false;
      return { ...this.#last, block: decodeBlockReply(payload) };
    }
    const view = new DataView(payload.buffer, payload.byteOffset);
    const height = view.getBigUint64(0);
    const pushBytes = view.getUint32(SIZE_AT);
    if (this.#last && height <= this.#last.height) throw violation('a height that does not rise');
    if (pushBytes > this.#maxPushBytes) throw violation('a block that is too large or was not subscribed to');
    this.#last = { height, blockHash: Uint8Array.from(payload.subarray(HASH_AT)), pushBytes, block: null };
    this.#isBlockDue = pushBytes > 0;
    return this.#last;
  }
}

function violation(what: string): CodedError {
  return new CodedError('PEER_PROTOCOL', `the peer announced ${what}`);
}
