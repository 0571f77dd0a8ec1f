import assert from 'node:assert/strict';
import { test } from 'node:test';
import { prepareTransaction } from '../../actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { genesisText, NETWORK, testKeys } from '../../actors/pocket/utility/testing/fixtures.ts';
import { MessageChain } from '../../actors/pocket/utility/testing/service-chain.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import type { Network } from '../core/resource.ts';
import { signPlanned } from './sign.ts';

test("the treasury stakes a listed validator with its key proof, up to the transaction's last height", async () => {
  const [founder, joiner, treasury] = testKeys(1, 2, 3);
  const params = { validator_allow_list: [founder.hex, joiner.hex].sort().join() };
  const chain = new MessageChain(genesisText([founder], [[treasury, 10n ** 12n]], { protocol_version: 5, params }));
  const network = {
    metadata: { name: 'ours', namespace: 'default' },
    spec: { genesis: { chainId: NETWORK } },
    status: { journal: { members: [{ id: 2, address: joiner.hex }] } },
  } as Network;
  const publicKey = toHex(joiner.publicKey);
  for (const hasKeyProof of [false, true]) {
    const stake = { publicKey, amount: '20000000000', hasKeyProof };
    const planned = { type: 'stake', id: 2, stake, validUntilHeight: chain.height + 1n } as const;
    const { bytes } = await signPlanned(
      network,
      planned,
      toHex(treasury.seed),
      new Map([[publicKey, toHex(joiner.seed)]]),
    );
    const [receipt] = chain.next({ transactions: [prepareTransaction(bytes)] });
    assert.match(receipt!.error, hasKeyProof ? /^$/ : /^KEY_PROOF_INVALID/);
  }
});
