/**
 * Radix 2^51 in doubles: five signed limbs. Limb i of lanes A and B is stored as two f64 at byte 16 * i. This is for
 * the relaxed SIMD build, whose fused multiply-add gives both halves of a product exactly:
 *
 *     high = a * b + 1.5 * 2^103             its low bits hold a * b, rounded to a multiple of 2^51
 *     low  = a * b - rounded + 1.5 * 2^52    its low bits hold the rounding error, at most 2^50
 *
 * The bit patterns are summed as integers, and the total of the constants is subtracted once for each column.
 */
import { fail } from './code.mjs';

const LIMBS = 5;
const PARTS = [0, 1, 2, 3, 4];
const ALL_BITS = (1n << 64n) - 1n;

const HIGH = 1.5 * 2 ** 103;
const LOW = 1.5 * 2 ** 52;
/** Adding an integer of up to about 2^51 to this leaves its exponent unchanged, so the low bits hold the integer. */
const OUT = 2 ** 52 + 2 ** 50;

/** A carried limb exceeds 2^50 by at most a few thousand. */
const REDUCED = 1.000001;
/** A product must be below 2^102, so that adding it to HIGH leaves the exponent unchanged. */
const PRODUCT_MAX = 3.999;
/** Sums of limbs are exact below 2^53. */
const SUM_MAX = 7.9;

/** Before the carry, 2^61 and half a limb are added to a column to make it positive. This is the carry of 2^61. */
const LIFT_CARRY = 1n << 10n;
const LIFT = (LIFT_CARRY << 51n) + (1n << 50n);

const bits = (x) => {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, x);
  return view.getBigUint64(0);
};
const table = [];
const splat = (x) => {
  const v = BigInt.asUintN(64, x);
  let i = table.indexOf(v);
  if (i < 0) i = table.push(v) - 1;
  return `v128.load(CONSTANTS, ${16 * i})`;
};
const times19 = (x) => `i64x2.add(i64x2.add(i64x2.shl(${x}, 4), i64x2.shl(${x}, 1)), ${x})`;

export class Wide {
  name = 'relaxed';
  carried = REDUCED;

  fitsLeft(bound) {
    return bound <= REDUCED;
  }

  fitsRight(bound) {
    return bound * REDUCED <= PRODUCT_MAX;
  }

  /** The bound of a product. @throws if it would not be exact */
  product(left, right) {
    if (left * right > PRODUCT_MAX) fail(`${left} times ${right} is too much`);
    return REDUCED;
  }

  /** Products of different limbs are doubled. */
  square(bound) {
    return this.product(2 * bound, bound);
  }

  load(code, pointer, bound = REDUCED) {
    return { parts: code.names(PARTS.map((i) => `v128.load(${pointer}, ${16 * i})`)), bound };
  }

  store(code, pointer, { parts }) {
    for (const i of PARTS) code.line(`  v128.store(${pointer}, ${parts[i]}, ${16 * i});`);
  }

  add(code, x, y) {
    return this.#each(code, x, y, 'f64x2.add');
  }

  subtract(code, x, y) {
    return this.#each(code, x, y, 'f64x2.sub');
  }

  #each(code, x, y, operation) {
    const bound = x.bound + y.bound;
    if (bound > SUM_MAX) fail(`a limb of ${bound} is too much`);
    return { parts: code.names(PARTS.map((i) => `${operation}(${x.parts[i]}, ${y.parts[i]})`)), bound };
  }

  swap(code, x) {
    return { ...x, parts: code.names(x.parts.map((a) => `v128.shuffle<u64>(${a}, ${a}, 1, 0)`)) };
  }

  /** Lane A of x, lane B of y. */
  blend(code, x, y) {
    const parts = PARTS.map((i) => `v128.shuffle<u64>(${x.parts[i]}, ${y.parts[i]}, 0, 3)`);
    return { parts: code.names(parts), bound: Math.max(x.bound, y.bound) };
  }

  /** One lane of x in lane A, and the same lane of y in lane B. */
  zip(code, x, y, lane) {
    const parts = PARTS.map((i) => `v128.shuffle<u64>(${x.parts[i]}, ${y.parts[i]}, ${lane}, ${lane + 2})`);
    return { parts: code.names(parts), bound: Math.max(x.bound, y.bound) };
  }

  /** Loads lane A and lane B from two addresses, each of which points at a lane of some pair. */
  gather(code, a, b, bound = REDUCED) {
    const parts = PARTS.map((i) => `v128.load64_lane(${b}, v128.load64_zero(${a}, ${16 * i}), 1, ${16 * i})`);
    return { parts: code.names(parts), bound };
  }

  /** Negates lane A if `a` is 1, and lane B if `b` is 1. */
  negateIf(code, x, a, b) {
    const signs = code.name(`i64x2.replace_lane(i64x2.splat(<i64>${a} << 63), 1, <i64>${b} << 63)`);
    return { ...x, parts: code.names(x.parts.map((part) => `v128.xor(${part}, ${signs})`)) };
  }

  /** Carries the nearest multiple of 2^51 out of all limbs in parallel. No limb receives more than 19 * 4. */
  carry(code, x) {
    const constant = code.name(`f64x2.splat(${HIGH})`);
    const over = code.names(x.parts.map((a) => `f64x2.sub(f64x2.add(${a}, ${constant}), ${constant})`));
    const into = (i) => `f64x2.mul(${over[(i + 4) % LIMBS]}, f64x2.splat(${i === 0 ? 19 * 2 ** -51 : 2 ** -51}))`;
    const parts = x.parts.map((a, i) => `f64x2.add(f64x2.sub(${a}, ${over[i]}), ${into(i)})`);
    return { parts: code.names(parts), bound: REDUCED };
  }

  /** Emits the multiplication and squaring functions. */
  arithmetic(code) {
    table.length = 0;
    code.line('export function multiply(target: usize, a: usize, b: usize): void {');
    const f = this.load(code, 'a').parts;
    const g = this.load(code, 'b').parts;
    const pairs = PARTS.flatMap((i) => PARTS.map((j) => ({ i, j, left: f[i], right: g[j] })));
    this.store(code, 'target', { parts: products(code, pairs) });
    code.line('}\n');
    code.line('/** Squares `times` times over. */');
    code.line('export function square(target: usize, a: usize, times: u32): void {');
    for (const i of PARTS) code.line(`  let f${i} = v128.load(a, ${16 * i});`);
    code.line('  for (; times > 0; times--) {');
    const doubled = code.names(PARTS.map((i) => `f64x2.add(f${i}, f${i})`));
    const triangle = PARTS.flatMap((i) => PARTS.slice(i).map((j) => ({ i, j })));
    const squares = triangle.map(({ i, j }) => ({ i, j, left: i === j ? `f${i}` : doubled[i], right: `f${j}` }));
    products(code, squares).forEach((part, i) => {
      code.line(`  f${i} = ${part};`);
    });
    code.line('  }');
    this.store(code, 'target', { parts: PARTS.map((i) => `f${i}`) });
    code.line('}\n');
    code.line(
      `const CONSTANTS: usize = memory.data<u64>([${table.flatMap((v) => [`0x${v.toString(16)}`, `0x${v.toString(16)}`]).join(', ')}], 16);`,
    );
  }
}

/** The carried limbs of a sum of products. Working column by column keeps few values live in V8's registers. */
function products(code, pairs) {
  const high = code.name(splat(bits(HIGH)));
  const both = code.name(splat(bits(HIGH + LOW)));
  const columns = Array.from({ length: 2 * LIMBS }, () => ({ total: undefined, constant: 0n }));
  const collect = (column, value, constant) => {
    const { total } = columns[column];
    columns[column].total = total === undefined ? value : code.name(`i64x2.add(${total}, ${value})`);
    columns[column].constant += constant;
  };
  const finished = code.name(`memory.data(${16 * columns.length}, 16)`);
  for (let column = 0; column < columns.length - 1; column++) {
    for (const { left, right } of pairs.filter(({ i, j }) => i + j === column)) {
      const upper = code.name(`f64x2.relaxed_madd(${left}, ${right}, ${high})`);
      const lower = code.name(`f64x2.relaxed_madd(${left}, ${right}, f64x2.sub(${both}, ${upper}))`);
      collect(column, lower, bits(LOW));
      collect(column + 1, upper, bits(HIGH));
    }
    if (column === columns.length - 2) break;
    // Without these stores, Binaryen moves each sum to its use, and V8 then spills all products.
    for (const at of [column, column + 1]) code.line(`  v128.store(${finished}, ${columns[at].total}, ${16 * at});`);
    if (column < LIMBS) columns[column].total = `v128.load(${finished}, ${16 * column})`;
  }
  return carryColumns(code, columns);
}

/** Upper columns wrap around times 19. Each column's lift reappears as a carry, so it is deducted from the next. */
function carryColumns(code, columns) {
  const mask = code.name(splat((1n << 51n) - 1n));
  const limbs = PARTS.map((i) => {
    const [lower, upper] = [columns[i], columns[i + LIMBS]];
    const constant = LIFT - (i > 0 ? LIFT_CARRY : 0n) - lower.constant - 19n * upper.constant;
    const lifted = `i64x2.add(${lower.total}, ${splat(constant & ALL_BITS)})`;
    return code.name(`i64x2.add(${lifted}, ${times19(upper.total)})`);
  });
  for (const i of PARTS) {
    const over = code.name(`i64x2.shr_u(${limbs[i]}, 51)`);
    limbs[i] = code.name(`v128.and(${limbs[i]}, ${mask})`);
    const next = (i + 1) % LIMBS;
    limbs[next] = code.name(`i64x2.add(${limbs[next]}, ${next === 0 ? code.name(times19(over)) : over})`);
  }
  const back = code.name(splat(bits(OUT + 2 ** 50)));
  return code.names(
    PARTS.map((i) => {
      const offset = bits(OUT) - (i === 0 ? 19n * LIFT_CARRY : 0n);
      return `f64x2.sub(i64x2.add(${limbs[i]}, ${splat(offset)}), ${back})`;
    }),
  );
}
