/** Square roots and inverses of pairs of field elements. Both come from one fixed chain of multiplications. */
import { add, copyLane, laneIsZero, multiply, ROOT_OF_MINUS_1, square, subtract } from './field';

const X: usize = memory.data(80, 16);
const CUBE: usize = memory.data(80, 16);
const S: usize = memory.data(80, 16);
const T: usize = memory.data(80, 16);
const W: usize = memory.data(80, 16);

/** Writes u v^3 (u v^7)^((p - 5) / 8). If u / v is a square, this is its root, up to a factor of sqrt(-1). */
export function candidateRoot(target: usize, u: usize, v: usize): void {
  square(CUBE, v, 1);
  multiply(CUBE, CUBE, v);
  square(X, CUBE, 1);
  multiply(X, X, v);
  multiply(X, X, u);
  raise();
  multiply(X, X, CUBE);
  multiply(target, X, u);
}

/** Turns a candidate into the root of u / v, in one lane. Returns false and changes nothing if there is no root. */
export function correctRoot(root: usize, u: usize, v: usize, lane: usize): bool {
  square(S, root, 1);
  multiply(S, S, v);
  subtract(T, S, u);
  if (laneIsZero(T, lane)) return true;
  add(T, S, u);
  if (!laneIsZero(T, lane)) return false;
  multiply(T, root, ROOT_OF_MINUS_1);
  copyLane(root, lane, T, lane);
  return true;
}

/** Writes a^(p - 2) = (a^((p - 5) / 8))^8 a^3, in constant time. */
export function invert(target: usize, a: usize): void {
  square(CUBE, a, 1);
  multiply(CUBE, CUBE, a);
  memory.copy(X, a, 80);
  raise();
  square(X, X, 3);
  multiply(target, X, CUBE);
}

/** X to the power of (p - 5) / 8 = 2^252 - 3; the comments are the exponents. */
function raise(): void {
  square(S, X, 1); // 2
  square(T, S, 2); // 8
  multiply(T, X, T); // 9
  multiply(S, S, T); // 11
  square(S, S, 1); // 22
  multiply(S, T, S); // 2^5 - 1
  square(T, S, 5);
  multiply(S, T, S); // 2^10 - 1
  square(T, S, 10);
  multiply(T, T, S); // 2^20 - 1
  square(W, T, 20);
  multiply(T, W, T); // 2^40 - 1
  square(T, T, 10);
  multiply(S, T, S); // 2^50 - 1
  square(T, S, 50);
  multiply(T, T, S); // 2^100 - 1
  square(W, T, 100);
  multiply(T, W, T); // 2^200 - 1
  square(T, T, 50);
  multiply(S, T, S); // 2^250 - 1
  square(S, S, 2);
  multiply(X, S, X); // 2^252 - 3
}
