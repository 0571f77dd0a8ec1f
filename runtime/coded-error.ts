const BRAND = Symbol.for('potoroo.CodedError');

/**
 * The only class of coded errors. The code is stable and documented, `data` holds the values that an operator needs,
 * and the message says what to do. It crosses threads as {code, message, data}, as does any other error with a string
 * `code`, such as those of Node and PostgreSQL.
 */
export class CodedError extends Error {
  readonly code: string;
  readonly data: Readonly<Record<string, unknown>>;

  constructor(code: string, message: string, data: Record<string, unknown> = {}, options?: ErrorOptions) {
    super(message, options);
    this.name = 'CodedError';
    this.code = code;
    this.data = data;
  }
}

// Each export of the package is a bundle with its own copy of the class, and a program may use several.
Object.defineProperty(CodedError.prototype, BRAND, { value: true });
Object.defineProperty(CodedError, Symbol.hasInstance, {
  value(this: typeof CodedError, error: object): boolean {
    return this === CodedError ? BRAND in Object(error) : Object.prototype.isPrototypeOf.call(this.prototype, error);
  },
});
