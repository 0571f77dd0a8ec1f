/** The most that a run's chance of a false alarm can be, however long it is. */
const FALSE_ALARM = 1e-9;
/** The alternatives, as factors of the odds of success. Small ones find a slight bias, and large ones a takeover. */
const ODDS_FACTORS = [1.02, 1.05, 1.1, 1.25, 1.6, 3, 10, 100];
const THRESHOLD = Math.log(ODDS_FACTORS.length / FALSE_ALARM);

/**
 * A sequential probability ratio test of whether trials succeed more often than allowed. While each succeeds with at
 * most its allowed probability, every likelihood ratio is a supermartingale. By Ville's inequality it then ever reaches
 * k with a probability of at most 1/k, so the test can be read after every trial.
 */
export class ExcessTest {
  #logRatios: readonly number[] = ODDS_FACTORS.map(() => 0);

  add(isSuccess: boolean, allowed: number): void {
    this.#logRatios = ODDS_FACTORS.map(
      (factor, at) => this.#logRatios[at]! + Math.log((isSuccess ? factor : 1) / (1 - allowed + allowed * factor)),
    );
  }

  get isExceeded(): boolean {
    return this.#logRatios.some((ratio) => ratio >= THRESHOLD);
  }
}
