/** Records and reports consecutive slots until it is killed: `advancing-process.js RECORD LAST`. */
import { setImmediate as turn } from 'node:timers/promises';
import { SlotRecord } from '../io/slot-record.ts';

const [path, last] = process.argv.slice(2) as [string, string];
const record = SlotRecord.open(path);
process.on('disconnect', () => process.exit(0));
for (let slot = BigInt(last) + 1n; ; slot++) {
  record.advance(slot);
  process.send?.(slot.toString());
  await turn();
}
