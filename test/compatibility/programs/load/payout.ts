/** A payout program that uses only what 2.0.0 had. It sends all its payments at once, and checks each recipient. */
import assert from 'node:assert/strict';
import { subscribe } from 'node:diagnostics_channel';
import { parseArgs } from 'node:util';
import type * as Sdk from '#sdk/client.ts';
import { importLibrary } from '../import-from.ts';

const RECIPIENTS = 100;

const { values, positionals } = parseArgs({ allowPositionals: true, options: { transport: { type: 'boolean' } } });
const [nodeUrl, seed, count] = positionals as [string, string, string];
const payments = Number(count);
const { addressToBech32, Client, messages, signerFromKey } = await importLibrary<typeof Sdk>(
  process.env.CHECKOUT!,
  'potoroo/client',
);

const statuses: Record<number, number> = {};
subscribe('undici:request:headers', (event) => {
  const { statusCode } = (event as { response: { statusCode: number } }).response;
  statuses[statusCode] = (statuses[statusCode] ?? 0) + 1;
});

/** As a program writes it for a proxy or for statistics. It does not limit its connections. */
const transport: Sdk.Transport = async ({ url, method, headers, body, signal }) => {
  const response = await fetch(url, { method, headers, body: body as BodyInit | null, signal });
  return { status: response.status, headers: Object.fromEntries(response.headers), body: response.body ?? [] };
};

const client = new Client(nodeUrl, values.transport ? { transport } : {});
const payer = signerFromKey(seed);
const recipients = Array.from({ length: RECIPIENTS }, (_, index) =>
  addressToBech32(payer.address.slice(3) + (100 + index)),
);
const pay = (index: number) =>
  client.send(payer, messages.send({ from: payer.address, to: recipients[index % RECIPIENTS]!, amount: 1n }));
const results = await Promise.allSettled(Array.from({ length: payments }, (_, index) => pay(index)));
const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
const responses = `The responses by status: ${JSON.stringify(statuses)}`;

assert.ok(
  errors.length === 0,
  `${errors.length} of ${payments} payments failed. ${responses}. The first: ${errors[0]}`,
);
// A small burst, or one on a fast machine, gets through although the client overloads the node.
assert.ok(statuses[200]! > 0 && (statuses[503] ?? 0) <= payments / 2, `The node was overloaded. ${responses}`);
for (const recipient of recipients) assert.equal(await client.balance(recipient), BigInt(payments / RECIPIENTS));
console.log(`${payments} payments were each made once. ${responses}`);
