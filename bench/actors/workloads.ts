/** One worker thread that replies with what it is sent. */
export interface Echo {
  call(body: object): Promise<unknown>;
  stop(): Promise<unknown>;
}

interface Workload {
  readonly title: string;
  readonly body: object;
  readonly atOnce: number;
  /** Scales the number of calls, so that the workloads take similar times. */
  readonly share: number;
  /** Polling for a reply does not pay on these. */
  readonly machine?: 'one core' | 'busy cores';
}

export const SMALL = { value: 1 };

/** The handler of every library. It first works for as long as the body says. */
export function echo(body: { workUs?: number }): object {
  if (body.workUs === undefined) return body;
  for (const endNs = process.hrtime.bigint() + BigInt(1_000 * body.workUs); process.hrtime.bigint() < endNs;);
  return body;
}

/** About 1 kB as JSON. */
const NESTED = {
  id: 'order-2041',
  customer: { name: 'Ada Example', address: { street: '12 Harbour Road', city: 'Hobart' }, isNew: false },
  items: Array.from({ length: 10 }, (_, index) => ({
    sku: `item-${1_000 + index}`,
    quantity: index + 1,
    price: 9.5 + index,
    tags: ['stocked', 'fragile'],
    note: null,
  })),
};

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  serial: { title: 'one call at a time, µs', body: SMALL, atOnce: 1, share: 1 },
  concurrent: { title: '64 calls at once, µs each', body: SMALL, atOnce: 64, share: 4 },
  nested: { title: 'a nested body of 1 kB, µs', body: NESTED, atOnce: 1, share: 0.5 },
  bytes: { title: '64 kB of bytes, µs', body: { bytes: new Uint8Array(64_000).fill(7) }, atOnce: 1, share: 0.25 },
  pinned: { title: 'one call on one core, µs', body: SMALL, atOnce: 1, share: 0.5, machine: 'one core' },
  busy: { title: 'one call on busy cores, µs', body: SMALL, atOnce: 1, share: 0.25, machine: 'busy cores' },
  slow: { title: 'a handler of 100 µs, µs', body: { workUs: 100 }, atOnce: 1, share: 0.25 },
};
