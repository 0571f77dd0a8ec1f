/**
 * What code for browsers may use beyond the `lib` of tsconfig.browser.json. That project cannot load all of @types/node,
 * which would add `process`, `DisposableStack` and `Float16Array`.
 */

// The bundles include the package `buffer`, and sdk/portable/node.ts has the hashes.
/// <reference path="../../node_modules/@types/node/buffer.buffer.d.ts" />
/// <reference path="../../node_modules/@types/node/buffer.d.ts" />
/// <reference path="../../node_modules/@types/node/crypto.d.ts" />
/// <reference path="../../node_modules/@types/node/globals.typedarray.d.ts" />

/**
 * An object may have these methods for the programs that can use them. The oldest browsers have neither symbol, so
 * `using` would throw there. The compiler refuses it as long as the type `Disposable` is not declared.
 */
interface SymbolConstructor {
  readonly dispose: unique symbol;
  readonly asyncDispose: unique symbol;
}
