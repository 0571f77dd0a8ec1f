import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '../encoding/hex.ts';
import { genesisJson } from '../genesis/genesis.ts';
import { parseGenesis } from '../genesis/parse-genesis.ts';
import { countComputeUnits, lowestPrice } from '../pricing/price.ts';
import { testGenesis, testValidators } from '../testing/fixtures.ts';
import { checkMessage, decodeMessage, encodeMessage } from '../transactions/message-codecs.ts';
import type { Message } from '../transactions/messages.ts';
import { buildReport } from '../transactions/report-proof.ts';
import { POOL_DAO } from './pools.ts';
import { addToCards, cardScore, payFactor, type ReportCards } from './relays/report-cards.ts';

const address = (number: number): Uint8Array => new Uint8Array(20).fill(number);
const signer = address(9);
const ID = {
  fisherman: address(1),
  servicer: address(2),
  application: address(3),
  service: '0001',
  sessionHeight: 60n,
};
const SERVICE = {
  type: 'utility.MessageService',
  id: '0001',
  name: 'É',
  computeUnits: 2n,
  methods: [{ name: 'a', units: 300n }],
  signer,
} as const;
const SHARE: Message = {
  type: 'utility.MessageRevenueShare',
  servicer: address(2),
  shares: [{ address: address(4), basisPoints: 10_000 }],
  signer,
};
const REPORT = buildReport(
  ID,
  [30.4, 10, 20, 0].map((latencyMs, i) => ({ record: i < 3 ? Uint8Array.of(i) : null, isCorrect: i !== 1, latencyMs })),
  signer,
);
const EDIT: Message = {
  type: 'utility.MessageEditStake',
  actorType: 2,
  address: signer,
  chains: [],
  amount: 1n,
  serviceUrl: 'a.b:1',
  signer,
  geoZone: 'eu',
};

test('the messages of protocol version 2 have the specified field numbers, and decode to what was encoded', () => {
  const hex = (number: number): string => `14${toHex(address(number))}`;
  assert.equal(toHex(encodeMessage(SERVICE)), `0a04303030311202c389180222060a016110ac022a${hex(9)}`);
  const counts = '3004380340024814501e';
  assert.equal(
    toHex(encodeMessage(REPORT)),
    `0a${hex(1)}12${hex(2)}1a${hex(3)}220430303031283c${counts}5a20${toHex(REPORT.root)}62${hex(9)}`,
  );
  assert.match(toHex(encodeMessage(EDIT)), /3a026575$/);
  const proof: Message = {
    type: 'utility.MessageReportProof',
    ...ID,
    record: Uint8Array.of(1),
    path: [new Uint8Array(32)],
    signer,
  };
  for (const message of [SERVICE, SHARE, REPORT, EDIT, proof]) {
    checkMessage(message);
    assert.deepEqual(decodeMessage(message.type, encodeMessage(message)), message);
  }
});

test('an invalid service, share, zone or report has its own error code', () => {
  const methods = (names: string[], units = 1n) => ({ ...SERVICE, methods: names.map((name) => ({ name, units })) });
  const shares = (...points: number[]) => ({
    ...SHARE,
    shares: points.map((basisPoints, i) => ({ address: address(i), basisPoints })),
  });
  const cases: Record<string, Message[]> = {
    SERVICE_TERMS: [
      ...['', '001', '00001', '00-1'].map((id) => ({ ...SERVICE, id })),
      ...['', 'x'.repeat(65), 'a\0', 'a\x1b[2J', '\u202ea', '\ufeffa'].map((name) => ({ ...SERVICE, name })),
      ...[0n, 2n ** 20n + 1n].flatMap((units) => [{ ...SERVICE, computeUnits: units }, methods(['a'], units)]),
      ...[[''], ['a b'], ['a\0'], ['a', 'a'], Array.from({ length: 65 }, (_, i) => `m${i}`)].map((names) =>
        methods(names),
      ),
    ],
    TX_SHARES_INVALID: [
      ...[shares(0), shares(10_001), shares(5_000, 5_001), shares(...Array.from({ length: 9 }, () => 1))],
      { ...SHARE, shares: [1, 2].map((basisPoints) => ({ address: signer, basisPoints })) },
      { ...SHARE, shares: [{ address: new Uint8Array(19), basisPoints: 1 }] },
    ],
    TX_GEO_ZONE_INVALID: [
      ...['EU', 'a b', 'x'.repeat(17), 'eu\n'].map((geoZone) => ({ ...EDIT, geoZone })),
      { ...EDIT, actorType: 4 },
    ],
    REPORT_INVALID: [
      { samples: 0, answered: 0, correct: 0 },
      { samples: 10_001 },
      { answered: 5 },
      { correct: 4 },
      { latencyP50Ms: 31 },
      { root: new Uint8Array(31) },
      { answered: 0, correct: 0 },
    ].map((fields) => ({ ...REPORT, ...fields })),
  };
  for (const [code, messages] of Object.entries(cases)) {
    for (const [i, message] of messages.entries()) assert.throws(() => checkMessage(message), { code }, `${code} ${i}`);
  }
});

test('a request costs the sum of the prices of its calls', () => {
  const prices = {
    computeUnits: 3n,
    methods: [
      { name: 'dear', units: 2n ** 19n },
      { name: 'cheap', units: 1n },
    ],
  };
  for (const [body, units] of [
    ['{"method":"cheap"}', 1n],
    ['\ufeff [{"method":"cheap"},{"method":"other"},7,null]', 10n],
    ['{"method":"cheap","Method":"dear"}', 2n ** 19n],
    ['{"method":"d\\u0065ar"}', 2n ** 19n],
    ['[{"method":"dear"},{"method":"dear"},{"method":"dear"}]', 2n ** 20n],
    ...['', '[]', '[{', 'GET', '{"method":"constructor"}', '{"method":["cheap"]}'].map((text) => [text, 3n] as const),
  ] as const) {
    assert.equal(countComputeUnits(Buffer.from(body), prices), units, body);
  }
  assert.deepEqual(
    [lowestPrice(prices), countComputeUnits(Buffer.from('[1,2]'), { ...prices, methods: [] })],
    [1n, 6n],
  );
});

test('a card covers the last 24 reports of its service', () => {
  let value: ReportCards = addToCards({ servicer: signer, cards: [] }, '0002', { samples: 1, correct: 0 });
  value = addToCards(value, '0001', { samples: 77, correct: 0 });
  for (let i = 0; i < 23; i++) value = addToCards(value, '0001', { samples: 1, correct: 1 });
  assert.deepEqual(value.cards.map(cardScore), [0n, 230_000n]);
  assert.deepEqual(addToCards(value, '0001', { samples: 1, correct: 1 }).cards.map(payFactor), [0n, 1_000_000n]);
});

test('a genesis file of version 2 holds services, gateways, zones, shares and cards, and one of version 1 refuses them', () => {
  const base = JSON.parse(testGenesis(testValidators(1)));
  const { actor_type: _, ...actor } = base.validators[0];
  const owned = { id: '0001', name: 'A', owner: actor.address };
  const parts: Record<string, object[]> = {
    gateways: [actor],
    services: [
      { id: 'mine', target: `0X${'0F'.repeat(32)}`, average_relays: '9' },
      { ...owned, methods: [{ name: 'a', units: 2 }] },
    ],
    report_cards: [{ servicer: actor.address, cards: [{ service: '0001', reports: [{ samples: 2, correct: 1 }] }] }],
    applications: [{ ...actor, gateways: [address(2), address(1)].map(toHex) }],
    servicers: [{ ...actor, revenue_shares: [{ address: toHex(signer), basis_points: 5 }] }],
    fishermen: [{ ...actor, geo_zone: 'eu' }],
  };
  const parse = (more: object) => parseGenesis(JSON.stringify({ ...base, pools: [], params: {}, ...more }));
  const genesis = parse({ protocol_version: 2, ...parts });
  assert.deepEqual(parseGenesis(genesisJson(genesis)), genesis);
  assert.deepEqual(
    [genesis.services.map(({ id }) => id), genesis.pools.at(-1)!.amount],
    [['0001', 'mine'], BigInt(actor.staked_amount)],
  );
  for (const [name, list] of Object.entries(parts)) {
    assert.throws(() => parse({ [name]: list }), { code: 'GENESIS_INVALID', message: /protocol_version/ }, name);
  }
  for (const wrong of [
    { services: [owned, owned] },
    { services: [{ ...owned, owner: toHex(POOL_DAO) }] },
    { services: [{ ...owned, name: undefined }] },
    { services: [{ ...owned, methods: [{ name: '', units: 1 }] }] },
    { services: [{ id: '0001', compute_units: 2 }] },
    { services: [{ id: '0001', target: '00'.repeat(32) }] },
    { services: [{ id: '0001', compute_units: 1.5 }] },
    { validators: [{ ...actor, geo_zone: 'eu' }] },
    { applications: parts.servicers },
    {
      report_cards: [{ servicer: actor.address, cards: [{ service: '0001', reports: [{ samples: 1, correct: 2 }] }] }],
    },
  ]) {
    assert.throws(() => parse({ protocol_version: 2, ...wrong }), { code: 'GENESIS_INVALID' }, JSON.stringify(wrong));
  }
});
