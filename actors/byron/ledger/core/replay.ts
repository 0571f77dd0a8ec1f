import { type Block, decodeBlock } from '#actors/byron/chain/block.ts';
import { checkBlocks } from '#actors/byron/chain/checked-block.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { DeviationFinder } from './deviations.ts';
import { checkBlockIntegrity, type Ledger } from './ledger.ts';

/** Blocks per batch of hashes and signatures. Larger batches gain little and hold more memory. */
const BATCH = 512;
/** Size limit of a batch. */
const BATCH_BYTES = 8_000_000;

/**
 * Applies stored blocks in order.
 * @param count the number of preceding blocks, for error messages
 * @param onDeviation receives the deviation of the genesis file or of a block. By default it counts as invalid.
 * @returns the new count
 * @throws CodedError for the first invalid block; the blocks before it stay applied
 */
export function replay(
  ledger: Ledger,
  stored: Iterable<Uint8Array>,
  count = 0,
  onDeviation: (deviation: CodedError) => void = refuse,
): number {
  if (count === 0 && ledger.genesis.deviation !== undefined) onDeviation(ledger.genesis.deviation);
  const deviations = new DeviationFinder(ledger);
  let next = count;
  let batch: Block[] = [];
  let bytes = 0;
  const flush = (): void => {
    for (const checked of checkBlocks(batch, ledger.genesis.magic)) {
      next++;
      const deviation = deviations.find(checked);
      if (deviation !== undefined) {
        // Damage can look like a deviation.
        located(next, checked.block, () => checkBlockIntegrity(checked));
        onDeviation(withPosition(deviation, next, checked.block));
      }
      located(next, checked.block, () => ledger.apply(checked));
    }
    batch = [];
    bytes = 0;
  };
  const blocks = stored[Symbol.iterator]();
  for (;;) {
    let block: Block | undefined;
    try {
      const { value, done } = blocks.next();
      block = done ? undefined : decodeBlock(value);
    } catch (error) {
      // Apply the preceding blocks first: one of them may be invalid too.
      flush();
      return located(next + 1, undefined, () => {
        throw error;
      });
    }
    if (block === undefined) {
      flush();
      return next;
    }
    batch.push(block);
    bytes += block.size;
    if (batch.length === BATCH || bytes >= BATCH_BYTES) flush();
  }
}

function refuse(deviation: CodedError): never {
  throw deviation;
}

/** Adds the block's position to an error. */
function located<T>(object: number, block: Block | undefined, act: () => T): T {
  try {
    return act();
  } catch (error) {
    throw error instanceof CodedError ? withPosition(error, object, block) : error;
  }
}

function withPosition(error: CodedError, object: number, block: Block | undefined): CodedError {
  const { code, message, data } = toErrorRecord(error);
  const slot = block?.kind === 'main' ? `, slot ${block.slotInEpoch}` : '';
  const position = block === undefined ? '' : ` (epoch ${block.epoch}${slot})`;
  return new CodedError(code, `Object ${object}${position}: ${message}`, { ...data, object }, { cause: error });
}
