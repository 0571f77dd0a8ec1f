import type { Lane } from './protocol.ts';

type Specs = Readonly<Record<string, { readonly lane: Lane }>>;

interface Numbered {
  readonly list: readonly { readonly key: string; readonly lane: Lane }[];
  readonly index: ReadonlyMap<string, number>;
}

const numberings = new WeakMap<Specs, Numbered>();

/** Numbers the messages of a protocol in declaration order, so that both ends agree. */
export function numbered(specs: Specs): Numbered {
  let numbering = numberings.get(specs);
  if (!numbering) {
    const list = Object.entries(specs).map(([key, spec]) => ({ key, lane: spec.lane }));
    numbering = { list, index: new Map(list.map((spec, position) => [spec.key, position])) };
    numberings.set(specs, numbering);
  }
  return numbering;
}
