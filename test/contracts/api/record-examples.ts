/**
 * Records the examples of the OpenAPI document from a new network (`npm run docs:examples`). Afterwards, build and run
 * `npm run docs`. A route gets its request from `fillChain`, or else its first sample.
 */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Example } from '#actors/pocket/rpc/io/openapi/types.ts';
import { ALL_ROUTES } from '#actors/pocket/rpc/testing/check-response.ts';
import { getCheckpoint } from '#api/routes/checkpoints.ts';
import type { Route } from '#api/routes/route.ts';
import { fetchRoute, readStart, routeSamples } from '#test/support/checks/route-samples.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { ROOT } from '#test/support/pages.ts';
import { createNetwork, fillChain } from './example-chain.ts';

const FILE = join(ROOT, 'actors/pocket/rpc/io/openapi/recorded-examples.ts');
/** Longer than a signature: an encoded header, proof or transaction. */
const LONG_HEX = /^([0-9a-f]{32})[0-9a-f]{97,}$/;

/** Cuts lists and long hex, and puts a user's paths in place of this machine's. */
function shorten(_key: string, value: unknown): unknown {
  if (typeof value === 'string')
    return value.replace(LONG_HEX, '$1').replaceAll(ROOT, '/opt/potoroo/').replaceAll(directory.path, '/srv');
  return Array.isArray(value) ? value.slice(0, typeof value[0] === 'object' ? 1 : 2) : value;
}

async function record(url: string, route: Route, request: object): Promise<Example> {
  const response = await fetchRoute(url, route, request);
  const text = await (route.contentType === undefined ? response.text() : readStart(response));
  if (!response.ok) {
    console.error(`${route.path} needs a request in fillChain: ${text}`);
    process.exitCode = 1;
  }
  const json = route.contentType === undefined ? text : /^data: (.*)/m.exec(text)?.[1];
  return { request: { ...request }, response: json === undefined ? text : JSON.parse(json, shorten) };
}

async function recordAll(network: TestNetwork): Promise<string[]> {
  const url = network.node(1).rpc_url;
  const requests = await fillChain(network);
  // The header is true, so the example shows a refusal and nobody is slashed.
  requests.submitEvidence = { signed_header: (await network.client(1).call(getCheckpoint, {})).signed_header };
  const samples = await routeSamples(url);
  // Submissions come last, so that all queries see one state.
  const rank = ({ operationId }: Route): number => Number(operationId.startsWith('broadcast'));
  const lines: string[] = [];
  for (const route of [...ALL_ROUTES.values()].sort((a, b) => rank(a) - rank(b))) {
    const request = requests[route.operationId] ?? samples.find(({ path }) => path === route.path)!.request;
    const json = JSON.stringify(await record(url, route, request));
    lines.push(`  ${route.operationId}: '${json.replace(/['\\]/g, '\\$&')}',`);
  }
  return lines.sort();
}

using directory = mkdtempDisposableSync(join(tmpdir(), 'potoroo-examples-'));
await using network = await createNetwork(join(directory.path, 'net'));
await network.control('start', 1);
await network.advanceTo(1);
writeFileSync(
  FILE,
  `// Recorded from a local network by \`npm run docs:examples\`. Do not edit.

/** Each operation's \`Example\` as JSON, which is parsed only when the document is requested. */
export const EXAMPLES: Readonly<Record<string, string>> = {
${(await recordAll(network)).join('\n')}
};
`,
);
