import assert from 'node:assert/strict';
import { testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { loadKey } from '#keys/keystore.ts';
import { Client, type Message, messages, signerFromKey } from '#sdk/client.ts';
import { postJson } from '#test/support/http.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

/** Enough for a delegation that changes the validator set, and for the deposit of a referendum. */
const AMOUNT = 1_000_000_000n;
const PAYEES = testKeys(30, 31);

/** Covers what the first validator's key spends here. */
export const HOLDER_FUNDS = 3 * Number(AMOUNT);

/** They leave a delegation, an unbonding entry and an open poll for the later sync and export. */
function holderMessages(signer: string): Message[] {
  const own = { signer, validator: signer };
  return [
    messages.validatorProfile({ ...own, name: 'First', commission: 500 }),
    messages.delegateStake({ ...own, amount: AMOUNT }),
    messages.undelegateStake({ ...own, amount: AMOUNT / 2n }),
    messages.submitReferendum({ signer, title: 'A poll', maxDeposit: AMOUNT }),
    messages.voteOnReferendum({ signer, id: 1n, option: 'yes' }),
    messages.batch({
      signer,
      messages: PAYEES.map(({ address }) => messages.send({ from: signer, to: address, amount: 1n })),
    }),
  ];
}

/** Bypasses the client, which could refuse them by itself. */
export async function assertHolderMessagesRefused(network: TestNetwork): Promise<void> {
  const { address, rpc_url } = network.node(1);
  const { seed } = await loadKey(network.home(1).validatorKey);
  const terms = { nonce: 'early', networkId: await new Client(rpc_url).networkId(), validUntilHeight: 900n };
  for (const message of holderMessages(address)) {
    const { bytes } = signTransaction({ message, ...terms }, seed);
    const answer = await postJson(`${rpc_url}/v1/client/broadcast_tx_sync`, { raw_hex_bytes: toHex(bytes) });
    assert.match(await answer.text(), /TX_UNKNOWN_MESSAGE/, message.type);
  }
}

export async function sendHolderMessages(network: TestNetwork): Promise<void> {
  const client = new Client(network.node(2).rpc_url);
  const signer = signerFromKey((await loadKey(network.home(1).validatorKey)).seed);
  for (const message of holderMessages(signer.address)) await client.send(signer, message);
  const { value: delegation } = await client
    .delegations({ delegator: signer.address, validator: signer.address })
    .next();
  assert.equal(delegation?.entries[0]?.amount, AMOUNT / 2n);
  assert.ok((await client.referendum(1))!.tally.yes >= AMOUNT / 2n - 1n);
  for (const { hex } of PAYEES) assert.equal(await client.balance(hex), 1n);
  console.log('delegations, referenda and batches work');
}
