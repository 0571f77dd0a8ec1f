/** Prints the defaults of a checkout's `potoroo/client`, without and with the option `transport`. */
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import type * as Sdk from '#sdk/client.ts';
import { importFrom, importLibrary, resolveLibrary } from '../import-from.ts';
import { PROBES, type Setup } from './client-probes.ts';
import { ClientSandbox } from './client-sandbox.ts';
import { type Defaults, flatten } from './compare.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { browser: { type: 'boolean' }, released: { type: 'boolean' } },
});
const [checkout, nodeUrl] = positionals as [string, string];

const sandbox = new ClientSandbox(nodeUrl);
if (values.browser) Object.assign(globalThis, { location: new URL('https://page.invalid') });
const sdk = await importLibrary<typeof Sdk>(checkout, 'potoroo/client');
// Virtual time would run on while the client loads a part of itself.
const parts = dirname(resolveLibrary(checkout, 'potoroo/client'));
for (const file of readdirSync(parts).filter((name) => name.endsWith('.js'))) await importFrom(parts, file);

async function runProbes(hasTransport: boolean): Promise<Defaults> {
  const setup: Setup = {
    sdk,
    node: (request) => sandbox.askNode(request),
    connect(respond, url = 'http://node.invalid') {
      sandbox.respond = respond;
      return new sdk.Client(url, hasTransport ? { transport: respond } : {});
    },
  };
  const results: Record<string, unknown> = {};
  for (const [name, probe] of Object.entries(PROBES)) {
    results[name] = await sandbox
      .run(async () => probe(setup))
      .catch((cause: unknown) => {
        // A release may lack the method of a new probe, whose result is then reported as new.
        if (!values.released) throw new Error(`The probe "${name}" failed.`, { cause });
      });
  }
  return flatten('client ', results);
}

console.log(JSON.stringify([await runProbes(false), await runProbes(true)]));
