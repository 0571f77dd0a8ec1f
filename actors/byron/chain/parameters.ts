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

/** `baseFee` is `summand` in whole lovelace. How it is rounded depends on where the fee policy came from. */
export type Parameters = Readonly<Record<(typeof PARAMETERS)[number] | 'baseFee', bigint>>;

/** Fee parameters are scaled by this factor. */
export const FEE_PARTS = 1_000_000_000n;
/** Thresholds are scaled by this factor. */
export const WHOLE = 1_000_000_000_000_000n;

const MAXIMA: Partial<Parameters> = {
  scriptVersion: 0xffffn,
  mpcThd: WHOLE,
  heavyDelThd: WHOLE,
  updateVoteThd: WHOLE,
  updateProposalThd: WHOLE,
  initThd: WHOLE,
  minThd: WHOLE,
  thdDecrement: WHOLE,
};

/** Describes the first of cardano-ledger's bounds that these values exceed. */
export function exceededBound(values: Partial<Parameters>): string | undefined {
  const name = PARAMETERS.find((one) => (values[one] ?? 0n) > (MAXIMA[one] ?? Number.POSITIVE_INFINITY));
  return name && `${name} of at most ${MAXIMA[name]}`;
}

/** A proposed summand is rounded to the nearest lovelace, and to the even one at a tie. */
export function proposedBaseFee(summand: bigint): bigint {
  const whole = summand / FEE_PARTS;
  const excess = 2n * (summand % FEE_PARTS) - FEE_PARTS;
  return excess > 0n || (excess === 0n && whole % 2n === 1n) ? whole + 1n : whole;
}

/** The parameters that a proposal would change. */
export function readChanges(reader: CborReader): Partial<Parameters> {
  const changes: Partial<Record<keyof Parameters, bigint>> = {};
  const optional = (read: () => void): void => {
    const start = reader.at;
    const count = reader.array();
    if (count > 1) throw reader.fault('an optional value', start);
    if (count === 1) read();
  };
  const from = reader.at;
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
      changes.baseFee = proposedBaseFee(changes.summand);
      changes.multiplier = inner.uint();
    });
  });
  optional(() => {
    changes.unlockStakeEpoch = reader.uint();
  });
  const bound = exceededBound(changes);
  if (bound !== undefined) reader.deviate(bound, from);
  return changes;
}
