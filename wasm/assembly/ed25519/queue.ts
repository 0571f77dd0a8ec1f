/** Queues encodings until there are enough to decompress at once. */
import { decompressNegated, GROUP_MAX, LAST_ROOTS } from './decompress';
import * as roots from './roots';

/** u32 addresses: of each encoding, of its cached point, and of the byte that says whether it is valid. */
const ENCODINGS: usize = memory.data(16, 16);
const TARGETS: usize = memory.data(16, 16);
const VERDICTS: usize = memory.data(16, 16);
/** u32 each: the slot in roots.ts that gets the root, or NO_SLOT. */
const ROOT_SLOTS: usize = memory.data(16, 16);
let waiting: u32 = 0;

export function enqueue(encoding: usize, target: usize, verdict: usize, rootSlot: u32 = roots.NO_SLOT): void {
  const at = (<usize>waiting) << 2;
  store<u32>(ENCODINGS + at, <u32>encoding);
  store<u32>(TARGETS + at, <u32>target);
  store<u32>(VERDICTS + at, <u32>verdict);
  store<u32>(ROOT_SLOTS + at, rootSlot);
  waiting++;
  if (waiting === GROUP_MAX) flush();
}

export function flush(): void {
  if (waiting === 0) return;
  const valid = decompressNegated(ENCODINGS, TARGETS, waiting);
  for (let i: u32 = 0; i < waiting; i++) {
    const isPoint = (valid >> i) & 1;
    store<u8>(load<u32>(VERDICTS + ((<usize>i) << 2)), <u8>isPoint);
    const slot = load<u32>(ROOT_SLOTS + ((<usize>i) << 2));
    if (isPoint === 1 && slot !== roots.NO_SLOT) roots.save(slot, LAST_ROOTS, i);
  }
  waiting = 0;
}
