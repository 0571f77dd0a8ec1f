import { encodeDraft } from '#actors/pocket/utility/core/ledger/preview.ts';
import type { LocatedBlock } from '#chain/blocks/block.ts';
import { encodeBody } from '#chain/blocks/body.ts';
import type { RandomSource } from '../../kit/random-source.ts';

/** What a Byzantine node previews for a block: several drafts, of other bodies, times and heights, or the true one. */
export function falseDrafts({ header, transactions }: LocatedBlock, random: RandomSource) {
  return Array.from({ length: 3 }, () => {
    const height = header.height + random.pick([0n, 0n, 1n, 2n]);
    const changes = random.pick([{}, { height }, { height, timestamp_ms: header.timestamp_ms + 1n }]);
    const body = random.happens(0.5) ? transactions.bytes : encodeBody([Uint8Array.of(1, random.between(0, 256))]);
    return { height, draft: encodeDraft({ ...header, ...changes }, body) };
  });
}
