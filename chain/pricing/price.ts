/** The most compute units that one relay can cost. */
export const MAX_COMPUTE_UNITS = 2n ** 20n;

const SPACES = /[\t\n\r ]/;
const LIST = '['.charCodeAt(0);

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
  let units = 0n;
  for (const call of parseCalls(body)) {
    units += priceOfCall(call, prices);
    if (units >= MAX_COMPUTE_UNITS) return MAX_COMPUTE_UNITS;
  }
  return units;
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

/** At least one: anything that is not a batch counts as a single call, and the service reports any error in it. */
function parseCalls(body: Uint8Array): readonly unknown[] {
  try {
    const json: unknown = JSON.parse(new TextDecoder().decode(body));
    return Array.isArray(json) && json.length > 0 ? json : [json];
  } catch {
    return [null];
  }
}

/** Go backends accept the key `method` in any letter case, so the most expensive reading of a call applies. */
function priceOfCall(call: unknown, { computeUnits, methods }: Prices): bigint {
  if (methods.length === 0 || typeof call !== 'object' || call === null) return computeUnits;
  let highest = 0n;
  for (const [key, method] of Object.entries(call)) {
    if (key.toLowerCase() !== 'method') continue;
    const units = methods.find(({ name }) => name === method)?.units ?? computeUnits;
    if (units > highest) highest = units;
  }
  return highest === 0n ? computeUnits : highest;
}
