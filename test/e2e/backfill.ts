/** Chooses what to start, as the EASY backfilling of batch schedulers does. */

export interface Demand {
  /** Its share of the machine, in the unit of the capacity. */
  readonly load: number;
  /** How much longer it is expected to run. */
  readonly seconds: number;
}

const loadOf = (demands: readonly Demand[]): number => demands.reduce((sum, { load }) => sum + load, 0);

/**
 * The waiting demands that start now. They start in order. The first one that does not fit gets a reservation, and a
 * later one may pass it only if that does not delay it.
 * @param waiting none has a load above the capacity
 */
export function selectStarts<T extends Demand>(
  waiting: readonly T[],
  running: readonly Demand[],
  capacity: number,
): T[] {
  const starts: T[] = [];
  let reservation: Demand | undefined;
  for (const demand of waiting) {
    const active = [...running, ...starts];
    const loadAfter = (time: number, demands = active): number =>
      loadOf(demands.filter(({ seconds }) => seconds > time));
    const isDelaying = reservation && reservation.load + loadAfter(reservation.seconds, [...active, demand]) > capacity;
    if (loadOf(active) + demand.load <= capacity && !isDelaying) {
      starts.push(demand);
    } else {
      const ends = active.map(({ seconds }) => seconds).filter((end) => loadAfter(end) + demand.load <= capacity);
      reservation ??= { load: demand.load, seconds: Math.min(...ends) };
    }
  }
  return starts;
}
