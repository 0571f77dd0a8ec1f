import assert from 'node:assert/strict';
import { STORE } from '#chain/ibc/testing/provable-state.ts';
import { step } from '#test/support/step.ts';
import { auditNodes } from '../../support/audit-nodes.ts';
import { PotorooNode } from '../../support/potoroo-node.ts';
import { assertVerdicts, type Claim, falsify } from '../ics23.ts';
import { outbound } from '../leg.ts';
import { stepWithEach, type World } from '../world.ts';
import { readHistory } from './states.ts';

/** A request proves 64 keys, and each present key comes with an absent one. */
const KEYS_PER_REQUEST = 32;

/** Checks the state that the scenarios have left. */
export async function auditWorld(world: World, checker: string): Promise<void> {
  const { chain: network, url } = world.network;
  const node = new PotorooNode(url);
  const [entries, summary] = await Promise.all([node.entries(''), node.summary()]).finally(() => node.close());

  await step(`ics23/go accepts the node's proofs of its ${entries.size} keys, and of as many absent ones`, async () => {
    const { links, potoroo } = world.pairs[0]!;
    const chain = links[0].from(potoroo.user).from.client.host;
    for (const remaining = [...entries.keys()]; remaining.length > 0;) {
      const keys = remaining.splice(0, KEYS_PER_REQUEST).flatMap((key) => [key, `${key}/absent`]);
      const { signedHeader, values } = await chain.prove(keys);
      const root = signedHeader.header.appHash;
      const claims = values.map(
        ({ value, proof }, i): Claim => ({ root, store: STORE, key: Buffer.from(keys[i]!), value, proof }),
      );
      assertVerdicts(checker, claims, true);
      assertVerdicts(checker, falsify(claims), false);
    }
  });

  await stepWithEach(world, 'the escrow of our token equals the vouchers for it', async ({ links, potoroo }) => {
    for (const link of links) {
      const { from, to, sent, received } = outbound(link.from(potoroo.user));
      const escrow = summary.escrows.find((one) => one.channel_id === from.channel && one.denom === sent.denom);
      assert.equal(escrow?.path ?? sent.path, sent.path);
      assert.equal(BigInt(escrow?.amount ?? 0), await to.user.balance(received.denom));
    }
  });

  await stepWithEach(world, "the vouchers in the user's history add up to its balances", async ({ potoroo }) => {
    await readHistory(world.network, potoroo.user.address);
  });

  await step('no packet is open, all nodes agree, none has crashed, and db check passes', async () => {
    assert.deepEqual(
      summary.packets.filter(({ channel_id }) => !world.abandoned.has(channel_id)),
      [],
    );
    await auditNodes(network);
  });
}
