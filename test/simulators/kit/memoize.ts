import { toHex } from '#chain/encoding/hex.ts';

/** Caches a function's results by the identity of its argument. The nodes of a world share most objects. */
export function memoize<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const results = new WeakMap<K, V>();
  return (key) => {
    const result = results.get(key) ?? compute(key);
    results.set(key, result);
    return result;
  };
}

/** For addresses: all nodes and messages share a few objects. */
export const hexOf = memoize(toHex);
