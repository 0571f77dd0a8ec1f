/**
 * The oldest browsers that run the explorer, the client and benchmark reports, as esbuild's targets. `URL.canParse`
 * needs this Chrome and this Safari, and the selector `:has()` this Firefox.
 *
 * esbuild rewrites newer syntax, but adds no missing method. So the `lib` of tsconfig.browser.json lists only what all
 * three have. TypeScript's DOM types have no versions: look up a Web API, such as `AbortSignal.any`, before you use it.
 */
export const OLDEST_BROWSERS = ['chrome120', 'firefox121', 'safari17'];
