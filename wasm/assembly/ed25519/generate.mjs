/**
 * Generates the unrolled field arithmetic for each build: generated/plain.ts, simd.ts and relaxed.ts. It covers
 * multiplication, squaring, and the steps between the multiplications of a point operation. The generator tracks limb
 * bounds: it carries a sum that is too large for the next multiplication, and fails the build on an overflow.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Code } from './code.mjs';
import { Narrow } from './narrow.mjs';
import { Wide } from './wide.mjs';

const directory = join(dirname(fileURLToPath(import.meta.url)), 'generated');

/** Carries a value if it is too large for the left or right operand of a multiplication. */
const asLeft = (field, code, x) => (field.fitsLeft(x.bound) ? x : field.carry(code, x));
const asRight = (field, code, x) => (field.fitsRight(x.bound) ? x : field.carry(code, x));

/** Emits a function whose parameters are pointers or flags. */
function define(code, comment, name, parameters, body) {
  code.line(`/** ${comment} */`);
  code.line(`export function ${name}(${parameters.map((parameter) => `${parameter}: usize`).join(', ')}): void {`);
  const result = body();
  code.line('}\n');
  return result;
}

/** General addition and subtraction. Their results are always carried. */
function sums(field, code) {
  for (const name of ['add', 'subtract']) {
    define(code, `Carried: ${name}.`, name, ['target', 'a', 'b'], () => {
      const result = field[name](code, field.load(code, 'a'), field.load(code, 'b'));
      field.store(code, 'target', field.carry(code, result));
    });
  }
}

/**
 * Points are (X | Y) and (T | Z) on a twisted Edwards curve with a = -1 and XY = ZT. This is the addition of Hisil,
 * Wong, Carter and Dawson, with one operand cached as (Y - X | Y + X) and (2dT | 2Z). Subtraction swaps the lanes of
 * the first pair and negates the second.
 */
function addition(field, code, negative) {
  const [name, what] = negative ? ['subtract', 'a subtraction'] : ['add', 'an addition'];
  const head = define(code, `Before ${what}: differences and sums of X and Y.`, `${name}Head`, ['target', 'xy'], () => {
    const xy = field.load(code, 'xy');
    const yx = field.swap(code, xy);
    const plus = field.add(code, xy, yx);
    const minus = negative ? field.subtract(code, xy, yx) : field.subtract(code, yx, xy);
    const value = asRight(field, code, negative ? field.blend(code, plus, minus) : field.blend(code, minus, plus));
    field.store(code, 'target', value);
    return value.bound;
  });
  const left = field.product(cachedBound(field), head);
  tail(field, code, `After the first products of ${what}.`, `${name}Tail`, () => {
    const x = field.load(code, 'first', left);
    const y = field.load(code, 'second');
    const [xSwapped, ySwapped] = [field.swap(code, x), field.swap(code, y)];
    const xMinus = negative ? field.subtract(code, x, xSwapped) : field.subtract(code, xSwapped, x);
    const xPlus = field.add(code, x, xSwapped);
    const yMinus = field.subtract(code, y, ySwapped);
    const yPlus = field.add(code, y, ySwapped);
    return negative
      ? { eg: field.blend(code, xMinus, yMinus), hf: field.blend(code, xPlus, yPlus) }
      : { eg: field.blend(code, xMinus, yPlus), hf: field.blend(code, xPlus, yMinus) };
  });
}

/** Writes (E | G), (H | F) and (F | H), whose products are (X | Y) and (T | Z). */
function tail(field, code, comment, name, body) {
  define(code, comment, name, ['eg', 'hf', 'fh', 'first', 'second'], () => {
    const values = body();
    const eg = asLeft(field, code, values.eg);
    const hf = asRight(field, code, values.hf);
    field.product(eg.bound, hf.bound);
    field.store(code, 'eg', eg);
    field.store(code, 'hf', hf);
    field.store(code, 'fh', field.swap(code, hf));
  });
}

/**
 * Two additions to different points, one in each lane. Both addends must have Z = 1, which saves a product, so the two
 * take seven multiplications of pairs instead of eight. A sign is 1 to subtract, and otherwise 0.
 */
function pairedAddition(field, code) {
  const comment = 'first += p and second += q, with their signs.';
  define(code, comment, 'addTwo', ['first', 'p', 'pSign', 'second', 'q', 'qSign'], () => {
    const allocate = () => code.name('memory.data(80, 16)');
    const store = (value) => {
      const pointer = allocate();
      field.store(code, pointer, value);
      return { pointer, bound: value.bound };
    };
    const load = ({ pointer, bound }) => field.load(code, pointer, bound);
    const multiply = (left, right) => {
      const pointer = allocate();
      code.line(`  multiply(${pointer}, ${left.pointer}, ${right.pointer});`);
      return { pointer, bound: field.product(left.bound, right.bound) };
    };
    // X, Y, T and Z begin at bytes 0, 8, 80 and 88. A negated addend has its first two lanes swapped.
    const ofPoints = (offset) => field.gather(code, `first + ${offset}`, `second + ${offset}`);
    const ofAddends = (lane) =>
      field.gather(code, `p + 8 * (pSign ^ ${lane})`, `q + 8 * (qSign ^ ${lane})`, cachedBound(field));

    const [x, y] = [ofPoints(0), ofPoints(8)];
    const operands = [
      [field.subtract(code, y, x), ofAddends(0)].map(store),
      [field.add(code, y, x), ofAddends(1)].map(store),
      [ofPoints(80), field.negateIf(code, field.gather(code, 'p + 80', 'q + 80'), 'pSign', 'qSign')].map(store),
    ];
    const [a, b, c] = operands.map(([left, right]) => multiply(left, right)).map(load);
    const z = ofPoints(88);
    const d = field.add(code, z, z);
    const e = store(asLeft(field, code, field.subtract(code, b, a)));
    const h = store(asRight(field, code, field.add(code, b, a)));
    const f = store(asRight(field, code, field.subtract(code, d, c)));
    const g = store(asLeft(field, code, field.add(code, d, c)));
    const xy = [multiply(e, f), multiply(g, h)];
    const tz = [multiply(e, h), multiply(g, f)];
    for (const [index, pair] of [xy, tz].entries()) {
      const [left, right] = pair.map(load);
      field.store(code, `first + ${80 * index}`, field.zip(code, left, right, 0));
      field.store(code, `second + ${80 * index}`, field.zip(code, left, right, 1));
    }
  });
}

/** Doubling squares (X | Y) and (X + Y | Z). E, F, G and H are all negated, which cancels in their products. */
function doubling(field, code) {
  const head = define(code, 'Before a doubling: (X + Y | Z).', 'doubleHead', ['target', 'xy', 'tz'], () => {
    const xy = field.load(code, 'xy');
    const sum = field.add(code, xy, field.swap(code, xy));
    const value = asLeft(field, code, field.blend(code, sum, field.load(code, 'tz')));
    field.store(code, 'target', value);
    return value.bound;
  });
  const squared = field.square(head);
  tail(field, code, 'After the squares of a doubling.', 'doubleTail', () => {
    const xy = field.load(code, 'first');
    const sz = field.load(code, 'second', squared);
    const yx = field.swap(code, xy);
    const sum = field.add(code, xy, yx);
    const difference = field.subtract(code, xy, yx);
    const opposite = field.swap(code, difference);
    const e = field.subtract(code, sz, sum);
    const f = field.add(code, field.add(code, sz, sz), opposite);
    return { eg: field.blend(code, e, difference), hf: field.blend(code, sum, f) };
  });
}

/** The first pair of a cached point. */
function caching(field, code) {
  define(code, '(Y - X | Y + X), for the left side of a product.', 'cacheHead', ['target', 'xy'], () => {
    const xy = field.load(code, 'xy');
    const yx = field.swap(code, xy);
    const value = field.blend(code, field.subtract(code, yx, xy), field.add(code, xy, yx));
    field.store(code, 'target', asLeft(field, code, value));
  });
}

/** The reverse of `cacheHead`, up to a factor of two. */
function uncaching(field, code, negative) {
  const [name, what] = negative ? ['uncacheNegatedHead', '(-2X | 2Y)'] : ['uncacheHead', '(2X | 2Y)'];
  define(code, `${what} from (Y - X | Y + X), carried.`, name, ['target', 'cached'], () => {
    const cached = field.load(code, 'cached', cachedBound(field));
    const swapped = field.swap(code, cached);
    const x = negative ? field.subtract(code, cached, swapped) : field.subtract(code, swapped, cached);
    field.store(code, 'target', field.carry(code, field.blend(code, x, field.add(code, cached, swapped))));
  });
}

/** The bound of the result of `cacheHead`. */
function cachedBound(field) {
  const code = new Code();
  const value = field.subtract(code, field.load(code, ''), field.load(code, ''));
  return asLeft(field, code, value).bound;
}

function textOf(field) {
  const code = new Code();
  code.line(`/** Generated by generate.mjs: the field of Ed25519 in the build '${field.name}'. */\n`);
  field.arithmetic(code);
  sums(field, code);
  addition(field, code, false);
  addition(field, code, true);
  if (field instanceof Wide) pairedAddition(field, code);
  doubling(field, code);
  caching(field, code);
  uncaching(field, code, false);
  uncaching(field, code, true);
  return code.toString();
}

/** Writes only the files that changed. The others keep their timestamps, so the kernels are not rebuilt. */
export function generateField() {
  mkdirSync(directory, { recursive: true });
  for (const field of [new Narrow(false), new Narrow(true), new Wide()]) {
    const file = join(directory, `${field.name}.ts`);
    const text = textOf(field);
    if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
  }
}
