const MAX_PLACES = 5;

/** Collects warnings, so that a problem which thousands of rows share takes one line. */
export class Warnings {
  readonly #found = new Map<string, { places: string[]; count: number }>();

  /** @param problem without a final full stop */
  add(place: string, problem: string): void {
    const found = this.#found.get(problem) ?? { places: [], count: 0 };
    if (found.count++ < MAX_PLACES) found.places.push(place);
    this.#found.set(problem, found);
  }

  lines(): string[] {
    return Array.from(this.#found, ([problem, { places, count }]) => {
      const more = count > MAX_PLACES ? ` and ${(count - MAX_PLACES).toLocaleString('en-US')} more` : '';
      return `warning: ${places.join(', ')}${more}: ${problem}.`;
    });
  }
}
