/** One worker thread that replies with what it is sent. */
export interface Echo {
  call(body: object): Promise<unknown>;
  stop(): Promise<unknown>;
}

/** The body of a transfer. */
export interface Bytes {
  readonly bytes: Uint8Array<ArrayBuffer>;
}

export interface Library {
  /** @param atOnce the most calls that will be pending */
  start(atOnce: number): Echo | Promise<Echo>;
  /** Starts an echo that moves `Bytes` in both directions. Undefined if this release can only copy. */
  startTransfers(): Echo | Promise<Echo> | undefined;
}

/** Consecutive calls of a sample. */
export interface Stage {
  /** Their number, as a multiple of `--calls`. */
  readonly share: number;
  /** Added to the workload's title. A stage without it only warms up. */
  readonly label?: string;
  /** Makes small calls, 64 at once. They warm up a library in a fraction of the time. */
  readonly isFiller?: boolean;
}

export interface Workload {
  readonly title: string;
  body(): object;
  readonly stages: readonly Stage[];
  /** Defaults to 1. */
  readonly atOnce?: number;
  /** Polling for a reply does not pay on these. */
  readonly machine?: 'one core' | 'busy cores';
  /** How a large body travels. */
  readonly large?: 'copied' | 'transferred';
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

/** V8 has optimized the code of every library after this multiple of `--calls`. */
const WARM_SHARE = 8;

/** The first calls, and the same number once the process is warm. The warm-up ends with twice that number. */
function coldAndWarm(share: number): Stage[] {
  return [
    { share, label: 'cold' },
    { share: WARM_SHARE - 3 * share, isFiller: true },
    { share: 2 * share },
    { share, label: 'warm' },
  ];
}

function afterShortWarmUp(share: number, label = 'cold'): Stage[] {
  return [{ share }, { share, label }];
}

function bytesOf(length: number): () => Bytes {
  return () => ({ bytes: new Uint8Array(length).fill(7) });
}

function largeBody(megabytes: number, large: NonNullable<Workload['large']>, share: number): Workload {
  return { title: `${megabytes} MB`, body: bytesOf(megabytes * 1e6), stages: afterShortWarmUp(share, large), large };
}

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  serial: {
    title: 'one call at a time',
    body: () => SMALL,
    stages: [
      { share: 1, label: 'cold' },
      { share: 1, label: 'after the cold calls' },
      { share: WARM_SHARE - 2 },
      { share: 1.5, label: 'warm' },
    ],
  },
  concurrent: {
    title: '64 calls at once',
    body: () => SMALL,
    stages: [{ share: 1, label: 'cold' }, { share: WARM_SHARE - 1 }, { share: 3, label: 'warm' }],
    atOnce: 64,
  },
  nested: { title: 'a nested body of 1 kB', body: () => NESTED, stages: coldAndWarm(0.4) },
  bytes: { title: '64 kB of bytes', body: bytesOf(64_000), stages: coldAndWarm(0.3) },
  pinned: { title: 'one call on one core', body: () => SMALL, stages: afterShortWarmUp(0.5), machine: 'one core' },
  busy: { title: 'one call on busy cores', body: () => SMALL, stages: afterShortWarmUp(0.25), machine: 'busy cores' },
  slow: { title: 'a handler of 100 µs', body: () => ({ workUs: 100 }), stages: afterShortWarmUp(0.2) },
  'copy-1mb': largeBody(1, 'copied', 0.025),
  'copy-50mb': largeBody(50, 'copied', 0.0005),
  'transfer-1mb': largeBody(1, 'transferred', 0.1),
  'transfer-50mb': largeBody(50, 'transferred', 0.05),
};
