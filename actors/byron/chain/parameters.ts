import type { CborReader } from './cbor-reader.ts';

/** The updatable protocol parameters, in wire order. Fractions and fees are scaled by 10^9 or 10^15, as on the wire. */
export const PARAMETERS = [
  'scriptVersion',
  'slotDuration',
  'maxBlockSize',
  'maxHeaderSize',
  'maxTxSize',
  'maxProposalSize',
  'mpcThd',
  'heavyDelThd',
  'updateVoteThd',
  'updateProposalThd',
  'updateImplicit',
  'initThd',
  'minThd',
  'thdDecrement',
  'summand',
  'multiplier',
  'unlockStakeEpoch',
] as const;

export type Parameters = Readonly<Record<(typeof PARAMETERS)[number], bigint>>;

/** The parameters that a proposal would change. */
export function readChanges(reader: CborReader): Partial<Parameters> {
  const changes: Partial<Record<keyof Parameters, bigint>> = {};
  const optional = (read: () => void): void => {
    const start = reader.at;
    const count = reader.array();
    if (count > 1) throw reader.fault('an optional value', start);
    if (count === 1) read();
  };
  reader.record(14);
  for (const name of PARAMETERS.slice(0, 11))
    optional(() => {
      changes[name] = reader.uint();
    });
  optional(() => {
    reader.record(3);
    changes.initThd = reader.uint();
    changes.minThd = reader.uint();
    changes.thdDecrement = reader.uint();
  });
  optional(() => {
    reader.record(2);
    reader.small(0);
    reader.embedded((inner) => {
      inner.record(2);
      changes.summand = inner.uint();
      changes.multiplier = inner.uint();
    });
  });
  optional(() => {
    changes.unlockStakeEpoch = reader.uint();
  });
  return changes;
}
