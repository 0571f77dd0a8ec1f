import { readFileSync } from 'node:fs';

/** A call of zod's `describe` with one string literal. */
const DESCRIPTION = /\.describe\(\s*(?:'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"),?\s*\)/g;

/**
 * Leaves out the descriptions of the API's fields, which only the references show. Line numbers stay.
 * It takes 30 kB off the explorer's script.
 */
export const withoutDescriptions = {
  name: 'without-descriptions',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]api[\\/]routes[\\/].*\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replaceAll(DESCRIPTION, (call) => call.replaceAll(/[^\n]/g, '')),
      loader: 'ts',
    }));
  },
};
