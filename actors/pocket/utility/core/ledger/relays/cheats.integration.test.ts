import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CHEATS } from '#actors/pocket/utility/testing/cheats.ts';
import { genesisText, stakedEntry, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, serve } from '#actors/pocket/utility/testing/relays.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { splitPayment } from '#chain/relays/payment.ts';
import { readUnitSum } from '#chain/relays/relay-path.ts';
import { ACTOR_SERVICER, isActive } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { hasCode } from '#runtime/errors.ts';

const STAKE = 15_000_000_000n;
const SESSIONS = 100n;
/** Sessions of four blocks. Claims go into the first block after one, and proofs into the fourth. */
const TIMES = {
  blocks_per_session: '4',
  session_grace: '0',
  claim_window_open_offset: '0',
  claim_window_close_offset: '0',
};
const ways = Object.values(CHEATS);
const [validator, app, honest, outsider, ...cheats] = Array.from({ length: 4 + ways.length }, (_, i) =>
  testKey(i + 1),
) as [TestKey, TestKey, TestKey, TestKey, ...TestKey[]];

test('over a hundred sessions, honest servicers are paid exactly and cheaters are never paid', () => {
  const genesis = genesisText(
    [validator],
    [app, honest, outsider, ...cheats].map((key): [TestKey, bigint] => [key, STAKE]),
    {
      relays_from_height: 0,
      applications: [stakedEntry(app, 1_000n * STAKE)],
      servicers: [honest, outsider, ...cheats].map((key) => ({
        ...stakedEntry(key, STAKE),
        chains: [key === outsider ? '0002' : '0001'],
      })),
      params: { ...TIMES, proof_window_close_offset: '0', proof_request_probability_ppm: '1000000' },
    },
  );
  const chain = new MessageChain(genesis);
  const { supply } = chain;
  const fee = chain.rules.fees.get('message_claim_fee')!;
  let [earned, spent, refused] = [0n, 0n, 0];
  /** The signed message, or null if it would make the next block invalid. */
  const attempt = (message: Message) => {
    const one = chain.signed(message);
    try {
      chain.execute({ transactions: [one] });
      return one;
    } catch (error) {
      assert.ok(
        ['PROOF_INVALID', 'NOT_IN_SESSION', 'CLAIM_UNKNOWN', 'PROOF_NOT_NEEDED'].some((code) => hasCode(error, code)),
        String(error),
      );
      refused++;
      return null;
    }
  };
  for (let session = 0n; session < SESSIONS * 4n; session += 4n) {
    const { id } = chain.session(session);
    const claimId = { application: app.address, service: '0001', sessionHeight: session, sessionId: id };
    chain.to(session + 3n);
    const units = 400_000n + session;
    const served = serve(claimId, { servicer: honest, gateway: app }, [units, 1n]);
    const present = cheats.filter((cheat) => {
      const actor = chain.actor(ACTOR_SERVICER, cheat);
      return actor !== undefined && isActive(actor);
    });
    const lies = present.map((cheat) => ({ cheat, lie: ways[cheats.indexOf(cheat)]!(claimId, cheat, app) }));
    const foreign = { ...served, claimId: { ...served.claimId, servicer: outsider.address } };
    assert.equal(attempt(claimOf(foreign, outsider)), null);
    const claims = [[served, honest] as const, ...lies.map(({ cheat, lie }) => [lie, cheat] as const)];
    chain.do(...claims.map(([one, by]) => claimOf(one, by)));
    // The proof window opens two blocks later, and its first block is its last.
    chain.next();
    const seed = chain.hashOf(session + 5n);
    const proofs = claims.map(([one, by]) => attempt(one.prove(seed, by)));
    assert.ok(proofs[0] !== null, `the honest one proves what it has served at ${session}`);
    assert.ok(
      proofs.slice(1).every((one) => one === null),
      `no cheat proves anything at ${session}`,
    );
    chain.next({ transactions: [proofs[0]!] });
    earned += splitPayment(readUnitSum(served.root) * 42n).servicer;
    spent += 2n * fee;
    assert.equal(chain.balance(honest), STAKE + earned - spent);
    for (const cheat of cheats) assert.ok(chain.balance(cheat) <= STAKE, 'no cheat has earned anything');
  }
  const stakes = cheats.map((cheat) => chain.actor(ACTOR_SERVICER, cheat)?.stakedAmount ?? 0n);
  const lost = stakes.reduce((sum, stake) => sum + STAKE - stake, 0n);
  assert.equal(chain.supply, supply - lost, 'what cheats have lost is burned, and nothing else');
  assert.ok(lost > 4n * STAKE && refused > 300, `${lost} lost, ${refused} refused`);
});
