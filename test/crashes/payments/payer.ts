/**
 * The paying program: `payer.js URL NETWORK_ID KEY_FILE DIRECTORY COUNT`. It makes each payment with the manual's
 * `payOnce`, and keeps no record of success, so after each restart it asks again about every earlier payment. It prints
 * one line for each event.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { toErrorRecord } from '#runtime/errors.ts';
import type * as Sdk from '#sdk/client.ts';
import { codeBlocks } from '#test/support/pages.ts';
import { amountOf, recipientOf } from './payments.ts';

const CONCURRENT_PAYMENTS = 16;
/** Short, so that transactions expire while the program is down. */
const VALID_BLOCKS = 10;
const RETRY_MS = 200;

const [url = '', networkId = '', keyFile = '', directory = '', count = ''] = process.argv.slice(2);
const library = new URL('../../../dist/client/index.js', import.meta.url).href;
const { addressToBech32, Client, messages, signerFromKey }: typeof Sdk = await import(library);
const recipe = codeBlocks('docs/develop/client.md', 'ts').get('Pay exactly once')!.replace('potoroo/client', library);
const { payOnce } = await import(`data:text/javascript,${encodeURIComponent(stripTypeScriptTypes(recipe))}`);

const client = new Client(url, { networkId });
const signer = signerFromKey(readFileSync(keyFile, 'utf8'));

function storeOf(index: number) {
  const file = join(directory, `payment-${index}.json`);
  return {
    load: async () => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined),
    async save(stored: Sdk.StoredTransaction) {
      const event = existsSync(file) ? 'expired' : 'signed';
      writeFileSync(`${file}.new`, JSON.stringify(stored));
      renameSync(`${file}.new`, file);
      console.log(event, index);
      // Leaves time for a kill between storing a transaction and submitting it.
      await sleep(RETRY_MS);
    },
  };
}

async function pay(index: number): Promise<void> {
  const message = messages.send({
    from: signer.address,
    to: addressToBech32(recipientOf(index)),
    amount: amountOf(index),
  });
  for (;;) {
    try {
      await payOnce(client, signer, message, storeOf(index), { validForBlocks: VALID_BLOCKS });
      return console.log('paid', index);
    } catch (error) {
      console.log(toErrorRecord(error).code, index);
      await sleep(RETRY_MS);
    }
  }
}

const waiting = Array.from({ length: Number(count) }, (_, index) => index).values();
await Promise.all(
  Array.from({ length: CONCURRENT_PAYMENTS }, async () => {
    for (const index of waiting) await pay(index);
  }),
);
