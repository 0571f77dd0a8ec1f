import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasControlCharacter } from '#chain/encoding/text.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { ACTOR_APP, ACTOR_SERVICER, ACTOR_TYPE_NAMES, ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { assertHistoriesAddUp } from '#test/contracts/sql/views.ts';
import { doubleSign, editOf, stakeOf } from './testing/chain.ts';
import { testDatabase } from './testing/database.ts';
import {
  genesisText,
  SHORT_SESSIONS,
  sendOf,
  signMessage,
  stakedEntry,
  type TestKey,
  testKeys,
} from './testing/fixtures.ts';
import { claimOf, serve } from './testing/relays.ts';
import { MessageChain } from './testing/service-chain.ts';

const [founder, app, servicer, validator] = testKeys(1, 2, 3, 4);
const ACTORS = [
  [ACTOR_APP, app],
  [ACTOR_SERVICER, servicer],
  [ACTOR_VALIDATOR, validator],
] as const;
/** Together almost the largest supply. */
const BALANCE = MAX_AMOUNT / 4n;
const LARGEST_PARAM = String(2n ** 62n);

const database = await testDatabase();
let schemas = 0;

/** Text that means something to SQL, JSON, array literals, COPY or UTF-16. */
const TRICKY = [
  "'",
  '"',
  '\\',
  '\\u0000',
  '\\x00',
  '\\N',
  '\\.',
  '{',
  '}',
  ',',
  '$1',
  '%',
  'NULL',
  ' ',
  '\ufffd',
  '\uffff',
  '\u{10ffff}',
  'x\ufeff',
];
const CONTROL = ['\x01', '\t', '\n', '\r', '\x1b[2J', '\x7f', '\x85', '\x9b', '\u202e', '\u2066', '\u2028'];
const textOf = (pieces: readonly string[]) =>
  fc
    .array(fc.oneof(fc.constantFrom(...pieces), fc.string({ unit: 'binary', maxLength: 4 })), {
      maxLength: 200,
      size: 'max',
    })
    .map((parts) => parts.join('').slice(0, 255));
/** Protobuf has no encoding for a lone surrogate or a leading byte order mark. */
const appUrl = textOf(TRICKY)
  .map((text) => text.toWellFormed())
  .filter((text) => !hasControlCharacter(text) && !text.startsWith('\ufeff'));
const hostUrl = fc.constantFrom('a:1', `https://${'a'.repeat(241)}:65535`, '[::]:00001', 'http://[.]:9', '0_0:1');
const chain = fc.oneof(fc.constantFrom('NULL', 'null', 'true', '1e10', '0000'), fc.stringMatching(/^[0-9A-Za-z]{4}$/));
const MOST_CHAINS = Array.from({ length: 999 }, (_, n) => `z${String(n).padStart(3, '0')}`);
const chains = fc.oneof(fc.uniqueArray(chain, { minLength: 1, maxLength: 8 }), fc.constant(['NULL', ...MOST_CHAINS]));
const amount = fc.oneof(
  fc.constantFrom(10n ** 10n, 2n ** 53n + 1n, 2n ** 63n, 2n ** 64n, 10n ** 36n, BALANCE / 4n),
  fc.bigInt({ min: 10n ** 10n, max: BALANCE / 4n }),
);
const address = fc.oneof(
  fc.constantFrom(0, 0x5c, 0xff).map((byte) => new Uint8Array(20).fill(byte)),
  fc.uint8Array({ minLength: 20, maxLength: 20 }),
);
const oddValues = fc.record({
  genesisUrl: textOf([...TRICKY, ...CONTROL, '\ud800', '\udfff']).map((text) => text.replaceAll('\0', '')),
  genesisTime: fc.constantFrom('1970-01-01T00:00:00Z', '9999-12-31T23:59:59Z'),
  voteWeight: fc.constantFrom('validator', 'stake'),
  appUrls: fc.tuple(appUrl, appUrl),
  hostUrls: fc.tuple(hostUrl, hostUrl),
  nonce: fc.stringMatching(/^[ -~]{1,64}$/, { size: 'max' }),
  isBound: fc.boolean(),
  units: fc.constantFrom(1n, 2n ** 20n),
  unstakingBlocks: fc.constantFrom('8', LARGEST_PARAM),
  chains,
  amount,
  address,
});
type OddValues = typeof oddValues extends fc.Arbitrary<infer T> ? T : never;

type GenesisValues = Pick<OddValues, 'genesisUrl' | 'genesisTime' | 'voteWeight' | 'unstakingBlocks'>;

function genesisOf({ genesisUrl, genesisTime, voteWeight, unstakingBlocks }: GenesisValues): string {
  return genesisText(
    [founder],
    ACTORS.map(([, key]): [TestKey, bigint] => [key, BALANCE]),
    {
      relays_from_height: 0,
      allow_v1_transactions: true,
      genesis_time: genesisTime,
      vote_weight: voteWeight,
      applications: [{ ...stakedEntry(founder, 0n), service_url: genesisUrl, paused_height: Number.MAX_SAFE_INTEGER }],
      params: {
        ...SHORT_SESSIONS,
        app_minimum_stake: '1',
        servicer_minimum_stake: '1',
        validator_minimum_stake: '1',
        app_minimum_pause_blocks: '0',
        servicer_minimum_pause_blocks: '0',
        validator_minimum_pause_blocks: '0',
        app_max_chains: '1000',
        servicer_max_chains: '1000',
        proof_requirement_threshold: '1',
        app_unstaking_blocks: LARGEST_PARAM,
        validator_unstaking_blocks: unstakingBlocks,
        compute_units_to_tokens_multiplier: LARGEST_PARAM,
        compute_unit_cost_granularity: '1',
      },
    },
  );
}

/** Commits all eleven message types on a new chain, and compares the views and the HTTP API with what was sent. */
async function commitEveryMessage(odd: OddValues): Promise<void> {
  const schema = `chain_${++schemas}`;
  const url = database.urlOf(schema);
  const node = await database.startLedger(schema, genesisOf(odd));
  const sql = connect(url, schema);
  const api = await startNode(healthyPeers(), {}, { url, schema });
  const sent: Uint8Array[] = [];
  let height = 0n;
  const sign = (message: Message, by: TestKey, isBound = odd.isBound): Uint8Array => {
    const binding = isBound ? { validUntilHeight: height + 1n } : { networkId: '', validUntilHeight: 0n };
    return signMessage(message, by, { nonce: odd.nonce, ...binding });
  };
  const commit = async (...transactions: Uint8Array[]): Promise<void> => {
    for (const { code, message } of await node.trySubmit(...transactions)) assert.equal(code, 0, message);
    sent.push(...(await node.decide()));
    height++;
  };
  const advanceTo = async (target: bigint): Promise<void> => {
    while (height < target) await commit();
  };
  const termsOf = (actorType: number, version: 0 | 1) => ({
    actorType,
    chains: actorType === ACTOR_VALIDATOR ? [] : odd.chains,
    amount: odd.amount + BigInt(version),
    serviceUrl: (actorType === ACTOR_APP ? odd.appUrls : odd.hostUrls)[version],
  });
  const commitForAll = (messageOf: (type: number, key: TestKey) => object) =>
    commit(...ACTORS.map(([type, key]) => sign({ ...messageOf(type, key), signer: key.address } as Message, key)));
  const assertActors = async (version: 0 | 1): Promise<void> => {
    for (const [type, { hex }] of ACTORS) {
      const { chains, amount, serviceUrl } = termsOf(type, version);
      const [row] =
        await sql`select to_json(chains) as chains, staked_amount, service_url from v_actors where address = ${hex}`;
      assert.deepEqual({ ...row }, { chains, staked_amount: String(amount), service_url: serviceUrl });
      const { body } = await api.post(`/v1/query/${type === ACTOR_APP ? 'app' : ACTOR_TYPE_NAMES[type]}`, {
        address: hex,
      });
      assert.deepEqual([body.chains, body.staked_amount, body.service_url], [chains, String(amount), serviceUrl]);
    }
  };
  try {
    const supply = () => sql`select (select sum(amount) from v_accounts) + (select sum(amount) from v_pools) as supply`;
    const [first] = await supply();
    await commitForAll((type, { publicKey }) => ({
      type: 'utility.MessageStake',
      ...termsOf(type, 0),
      publicKey,
      output: odd.address,
    }));
    await assertActors(0);
    await commitForAll((type, { address }) => ({ type: 'utility.MessageEditStake', ...termsOf(type, 1), address }));
    await assertActors(1);
    for (const verb of ['Pause', 'Unpause']) {
      await commitForAll((actorType, { address }) => ({ type: `utility.Message${verb}`, actorType, address }));
    }
    const delegation = { application: app.address, gateway: odd.address, signer: app.address };
    await commit(sign({ type: 'utility.MessageDelegate', ...delegation }, app));
    await commit(sign(sendOf(app, odd.address, odd.amount), app));
    const [received] = await sql`select amount from account_at(${toHex(odd.address)}, ${String(height)})`;
    assert.equal(received?.amount, String(odd.amount));

    await advanceTo(10n);
    const seat = { application: app.address, service: odd.chains[0]! };
    const { id } = await node.peer.ask('session', { ...seat, height: 10n });
    const served = serve({ ...seat, sessionHeight: 10n, sessionId: id }, { servicer, gateway: app }, [odd.units]);
    await commit(sign({ type: 'utility.MessageUndelegate', ...delegation }, app));
    await advanceTo(20n);
    await commit(sign(claimOf(served, servicer), servicer, true));
    await commitForAll((actorType, { address }) => ({ type: 'utility.MessageUnstake', actorType, address }));
    await advanceTo(26n);
    await commit(sign(served.prove((await node.peer.ask('tip', {})).blockHash, servicer), servicer, true));
    const cap = (odd.amount + 1n) / (4n * BigInt(odd.chains.length));
    const value = odd.units * 2n ** 62n;
    const claim = {
      service: seat.service,
      root: toHex(served.root),
      amount: String(value < cap ? value : cap),
      proved: true,
    };
    assert.deepEqual([...(await sql`select service, root, amount, proved from v_claims`)], [claim]);
    assert.deepEqual([...(await supply())], [first]);
    await commit(doubleSign(validator, height, 8n));
    await advanceTo(32n);

    const stored = await sql`select bytes, code, message_type from v_transactions order by height, index`;
    assert.deepEqual(
      stored.map(({ bytes, code }) => [toHex(bytes), code]),
      sent.map((bytes) => [toHex(bytes), 0]),
    );
    assert.equal(new Set(stored.map((row) => row.message_type)).size, 11);
    const [genesisApp] = await sql`select service_url from actor_at('application', ${founder.hex}, 0)`;
    assert.equal(genesisApp?.service_url, odd.genesisUrl.toWellFormed());
    for (const view of ['v_blocks', 'v_actors', 'v_sessions', 'v_pools', 'v_params', 'v_transactions', 'v_messages']) {
      assert.ok((await sql`select to_json(v) from ${sql(view)} v`).length > 0, view);
    }
    await assertHistoriesAddUp(sql);
    for (const route of ['txs', 'blocks', 'block', 'apps', 'servicers', 'validators', 'supply', 'supported_chains']) {
      assert.equal((await api.post(`/v1/query/${route}`, {})).status, 200, route);
    }
  } finally {
    await api.behaviour.stop();
    await database.stop(node);
    await sql.end();
  }
  // A start rebuilds the state from the rows, and fails unless it has the hash that was committed.
  await database.stop(await database.startLedger(schema, genesisOf(odd)));
}

test('every message type is committed and read back, with the most unusual values that validation allows', async () => {
  await fc.assert(fc.property(oddValues, commitEveryMessage), { numRuns: 4, endOnFailure: true });
});

const PLAIN = {
  genesisUrl: '',
  genesisTime: '1970-01-01T00:00:00Z',
  voteWeight: 'validator',
  unstakingBlocks: '8',
} as const;

const stake = (serviceUrl: string, amount = 5n) => ({ ...stakeOf(app, amount), actorType: ACTOR_APP, serviceUrl });
const edit = (serviceUrl: string) => ({ ...editOf(app, 5n), actorType: ACTOR_APP, serviceUrl });

test('control characters in a service URL are refused at admission', async () => {
  const node = await database.startLedger('admission', genesisOf(PLAIN));
  for (const character of ['\0', ...CONTROL]) {
    const signed = [stake, edit].map((messageOf) => signMessage(messageOf(`a${character}b`), app));
    const codes = (await node.trySubmit(...signed)).map(({ code }) => code);
    assert.deepEqual(codes, [70, 70], JSON.stringify(character));
  }
});

test('a block is invalid only if it would store a NUL character', () => {
  const chain = new MessageChain(genesisOf(PLAIN));
  assert.throws(() => chain.check(stake('a\0b')), { code: 'TX_SERVICE_URL_INVALID' });
  assert.throws(() => chain.check(stake('a'), edit('\0')), { code: 'TX_SERVICE_URL_INVALID' });
  // Earlier releases could commit all of these.
  assert.deepEqual(chain.check(stake(CONTROL.join(''))), [0]);
  assert.deepEqual(chain.check(stake('a\0b', MAX_AMOUNT)), [41]);
  assert.deepEqual(chain.check(edit('a\0b')), [71]);
  assert.deepEqual(chain.check(stake('a\0b'), edit('ab')), [0, 0]);
});

test('a genesis file that cannot be stored is refused with the path of the entry', () => {
  assert.throws(() => parseGenesis(genesisOf({ ...PLAIN, genesisUrl: 'a\0b' })), {
    code: 'GENESIS_INVALID',
    message: /applications\[0\]\.service_url/,
  });
  const late = genesisOf(PLAIN).replace(PLAIN.genesisTime, '9999-12-31T23:59:59-01:00');
  assert.throws(() => parseGenesis(late), { code: 'GENESIS_INVALID', message: /genesis_time/ });
});
