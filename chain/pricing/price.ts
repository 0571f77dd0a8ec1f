import { INVALID, isEnd, readString, scanEntries, skipSpace, skipValue } from '../encoding/json-scan.ts';

/** The most compute units that one relay can cost. */
export const MAX_COMPUTE_UNITS = 2n ** 20n;

const SPACES = /[\t\n\r ]/;
const LIST = '['.charCodeAt(0);
const UTF8 = /* @__PURE__ */ new TextDecoder();

/** Every term of a service holds its own table, so the table's size bounds the state value. */
const MAX_METHODS = 64;
const METHOD_NAME = /^[!-~]{1,64}$/;

/** The price of one JSON-RPC method. */
export interface MethodUnits {
  readonly name: string;
  readonly units: bigint;
}

/** The prices of a service, in compute units per call. */
export interface Prices {
  /** The price of a call whose method is not listed, and of a request that is not JSON-RPC. */
  readonly computeUnits: bigint;
  readonly methods: readonly MethodUnits[];
}

/** The prices of a service that nobody has added. */
export const DEFAULT_PRICES: Prices = { computeUnits: 1n, methods: [] };

/** The compute units of a request: the sum of the prices of its calls, at most MAX_COMPUTE_UNITS. */
export function countComputeUnits(body: Uint8Array, prices: Prices = DEFAULT_PRICES): bigint {
  // Most requests are single calls to a service with one price, and need not be parsed.
  if (prices.methods.length === 0 && !isList(body)) return prices.computeUnits;
  const units = sumPrices(UTF8.decode(body), prices);
  return units < MAX_COMPUTE_UNITS ? units : MAX_COMPUTE_UNITS;
}

/** The fewest units that a relay of the service can cost. */
export function lowestPrice({ computeUnits, methods }: Prices): bigint {
  return methods.reduce((lowest, { units }) => (units < lowest ? units : lowest), computeUnits);
}

/** The prices alone, without the other fields of the value that holds them. */
export function copyPrices({ computeUnits, methods }: Prices): { computeUnits: bigint; methods: MethodUnits[] } {
  return { computeUnits, methods: methods.map(({ name, units }) => ({ name, units })) };
}

/** The rule that the prices break, or null. */
export function findPricesProblem({ computeUnits, methods }: Prices): string | null {
  if (methods.length > MAX_METHODS) return `a service has prices for at most ${MAX_METHODS} methods`;
  if ([computeUnits, ...methods.map(({ units }) => units)].some((units) => units < 1n || units > MAX_COMPUTE_UNITS)) {
    return `a price is from 1 to ${MAX_COMPUTE_UNITS} compute units`;
  }
  if (!methods.every(({ name }) => METHOD_NAME.test(name))) {
    return 'a method name is 1 to 64 printable ASCII characters without spaces';
  }
  return new Set(methods.map(({ name }) => name)).size < methods.length ? 'a method is listed twice' : null;
}

function isList(body: Uint8Array): boolean {
  let at = 0;
  while (at < body.length && SPACES.test(String.fromCharCode(body[at]!))) at++;
  return body[at] === LIST;
}

/**
 * Anything that is not a batch counts as a single call, and the service reports any error in it. The text is scanned,
 * because parsed values would take up to a hundred times its size.
 */
function sumPrices(text: string, prices: Prices): bigint {
  const { computeUnits, methods } = prices;
  let calls = 0;
  /** What the calls cost above or below `computeUnits`. */
  let difference = 0n;
  const addCall = (start: number): number => {
    calls++;
    if (methods.length === 0 || text[start] !== '{') return skipValue(text, start);
    const { units, end } = priceCall(text, start, prices);
    if (units !== computeUnits) difference += units - computeUnits;
    return end;
  };
  const start = skipSpace(text, 0);
  const end = text[start] === '[' ? scanEntries(text, start, addCall) : addCall(start);
  return calls > 0 && isEnd(text, end) ? BigInt(calls) * computeUnits + difference : computeUnits;
}

/**
 * Go backends accept the key `method` in any letter case, so the most expensive reading of a call applies. Of keys with
 * the same spelling, the last one counts.
 */
function priceCall(text: string, start: number, { computeUnits, methods }: Prices): { units: bigint; end: number } {
  let readings: Map<string, bigint> | undefined;
  const end = scanEntries(text, start, (at, keyStart, keyEnd) => {
    const valueEnd = skipValue(text, at);
    const key = readString(text, keyStart, keyEnd);
    if (valueEnd !== INVALID && key.length === 'method'.length && key.toLowerCase() === 'method') {
      const method = text[at] === '"' ? readString(text, at, valueEnd) : undefined;
      readings ??= new Map();
      readings.set(key, methods.find(({ name }) => name === method)?.units ?? computeUnits);
    }
    return valueEnd;
  });
  let highest = 0n;
  for (const units of readings?.values() ?? []) if (units > highest) highest = units;
  return { units: highest === 0n ? computeUnits : highest, end };
}
