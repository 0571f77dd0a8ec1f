import { parseExposition, type Sample } from '#load/observer/exposition.ts';

/** The samples of the named metrics at a node's metrics server. */
export async function scrape(url: string, ...metrics: string[]): Promise<Sample[]> {
  return parseExposition(await (await fetch(`${url}/metrics`)).text()).filter(({ name }) => metrics.includes(name));
}
