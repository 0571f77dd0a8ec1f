import type { Peer } from '../../../../runtime/actor/actor.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import type { IbcView } from '../core/ibc/overlay.ts';
import type { IbcReader } from '../core/ibc/reads.ts';

/** Makes the requests of a reader. @param at the tip or a staged block */
export async function readIbc(
  persistence: Peer<PersistenceProtocol>,
  at: Uint8Array | null,
  reader: IbcReader,
  trace = '',
): Promise<IbcView> {
  const reads = reader.read();
  let step = reads.next();
  while (!step.done) step = reads.next((await persistence.ask('ibc', { at, ...step.value }, { trace })).entries);
  return step.value;
}
