/**
 * Replaces the main files of some packages with only the exports that we use. Otherwise every thread would load fifty
 * locales, proxy agents and more at start-up. Importing a name that is not listed here fails the build.
 */
import { readFileSync } from 'node:fs';

const NEEDED = [
  [/[\\/]zod[\\/]v4[\\/]locales[\\/]index\.js$/, { en: './en.js' }],
  [/[\\/]undici[\\/]index\.js$/, { Pool: './lib/dispatcher/pool.js', buildConnector: './lib/core/connect.js' }],
  [
    /[\\/]prom-client[\\/]index\.js$/,
    {
      Counter: './lib/counter.js',
      Gauge: './lib/gauge.js',
      Histogram: './lib/histogram.js',
      Registry: './lib/registry.js',
    },
  ],
  // Pino loads this for transports, which we do not use.
  [/[\\/]thread-stream[\\/]index\.js$/, {}],
  // Fastify and its plugins load this for test injection, which we do not use.
  [/[\\/]light-my-request[\\/]index\.js$/, {}],
];

/** Packages that one importer gets as an empty module. All others get the real package. */
const EMPTIED = [
  // `debug` loads this if it happens to be installed, although it does not declare it.
  [/^supports-color$/, /node_modules.debug/],
  // Fastify's Swagger plugin loads this for YAML output, which we do not use.
  [/^yaml$/, /node_modules.@fastify/],
];

/** Fastify loads its default compilers, with Ajv, although rpc sets its own. */
const COMPILERS = [
  /[\\/]@fastify[\\/]ajv-compiler[\\/]index\.js$/,
  /[\\/]@fastify[\\/]fast-json-stringify-compiler[\\/]index\.js$/,
];
const NO_COMPILER =
  "module.exports = () => () => { throw new Error('the default schema compilers are not bundled'); };";

/** This file reads the platform's decoders for streams, which loads Node's web streams in every thread. */
const DECODERS = /[\\/]@exodus[\\/]bytes[\\/]encoding-browser\.browser\.js$/;

/** For each rewrite, an input that shows that it has applied. The build fails if the threads lack one. */
export const LEAN_INPUTS = [
  ...NEEDED.map(([filter]) => filter),
  ...COMPILERS,
  DECODERS,
  /^empty:supports-color$/,
  /^empty:yaml$/,
  /^required:node:http$/,
];

export const leanPackages = {
  name: 'lean-packages',
  setup({ onResolve, onLoad }) {
    for (const [filter, user] of EMPTIED)
      onResolve({ filter }, ({ path, importer }) => (user.test(importer) ? { path, namespace: 'empty' } : undefined));
    onLoad({ filter: /./, namespace: 'empty' }, () => ({ contents: '' }));
    for (const filter of COMPILERS) onLoad({ filter }, () => ({ contents: NO_COMPILER }));
    onLoad({ filter: DECODERS }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replaceAll(', TextDecoderStream, TextEncoderStream', ''),
    }));
    // Importing node:http into an ES module reads all its exports. Its WebSocket loads Node's fetch, TLS and HTTP/2.
    onResolve({ filter: /^node:http$/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'required' } : undefined,
    );
    onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({
      contents: `module.exports = require('${path}');`,
    }));
    for (const [filter, parts] of NEEDED) {
      const lines = Object.entries(parts).map(([name, file]) => `export { default as ${name} } from '${file}';`);
      onLoad({ filter }, () => ({ contents: lines.join('\n') }));
    }
  },
};
