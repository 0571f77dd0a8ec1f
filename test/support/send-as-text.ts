import assert from 'node:assert/strict';
import { type Client, type Message, type Signer, signTransaction } from '#sdk/client.ts';

/** Signs as a wallet would, and waits until the transaction has succeeded in a block. */
export async function sendAsText(client: Client, signer: Signer, message: Message, memo?: string) {
  const transaction = { ...(await client.prepare(message, { memo })), signsText: true };
  const signed = await signTransaction(transaction, signer, await client.notation());
  const committed = await client.waitForCommit(await client.broadcast(signed));
  assert.deepEqual([committed.error, committed.signsText], ['', true]);
  return committed;
}
