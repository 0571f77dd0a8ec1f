export const MAX_PLACES = 5;

/** The first few, and the number of the others. */
export function listPlaces(places: readonly string[]): string {
  const more = places.length > MAX_PLACES ? ` and ${(places.length - MAX_PLACES).toLocaleString('en-US')} more` : '';
  return places.slice(0, MAX_PLACES).join(', ') + more;
}

/** Collects warnings, so that a problem which thousands of rows share takes one line. */
export class Warnings {
  readonly #places = new Map<string, string[]>();

  /** @param problem without a final full stop */
  add(place: string, problem: string): void {
    this.#places.getOrInsert(problem, []).push(place);
  }

  lines(): string[] {
    return Array.from(this.#places, ([problem, places]) => `warning: ${listPlaces(places)}: ${problem}.`);
  }
}
