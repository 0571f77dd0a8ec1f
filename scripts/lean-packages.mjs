/**
 * What bundles need of packages whose main file loads much more: messages in fifty languages, proxies, gateways. Each thread would
 * read and run all of it when it starts. An import that is missing here fails the build.
 */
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
  // Of what Fastify and its plugins load for tests and for documents that nobody asks for.
  [/[\\/]light-my-request[\\/]index\.js$/, {}],
  [/[\\/]yaml[\\/]dist[\\/]index\.js$/, {}],
];

export const leanPackages = {
  name: 'lean-packages',
  setup({ onLoad }) {
    for (const [filter, parts] of NEEDED) {
      const lines = Object.entries(parts).map(([name, file]) => `export { default as ${name} } from '${file}';`);
      onLoad({ filter }, () => ({ contents: lines.join('\n') }));
    }
  },
};
