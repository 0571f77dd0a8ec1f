/**
 * Builds the source of an unrolled function. A value is a pair of field elements modulo p = 2^255 - 19, in lanes A and
 * B, split into limbs that are held in named variables. Its `bound` is the largest possible limb, as a multiple of the
 * largest carried limb. Every operation must keep `bound` correct.
 */
export class Code {
  #lines = [];
  #names = 0;

  line(text) {
    this.#lines.push(text);
  }

  /** Assigns an expression to a new variable. */
  name(expression) {
    const name = `t${this.#names++}`;
    this.line(`  const ${name} = ${expression};`);
    return name;
  }

  /** Assigns each expression to a new variable. */
  names(expressions) {
    return expressions.map((expression) => this.name(expression));
  }

  toString() {
    return `${this.#lines.join('\n')}\n`;
  }
}

/** An expression for the sum of the terms. */
export function sum(terms, add) {
  return terms.reduce((left, right) => add(left, right));
}

export function fail(message) {
  throw new Error(`field of Ed25519: ${message}`);
}
