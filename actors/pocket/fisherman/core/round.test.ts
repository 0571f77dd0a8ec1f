import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import { fishermanConfigSchema } from '../config.ts';
import { normalizeAnswer, readHeight } from './answers.ts';
import { type Reply, runRound } from './round.ts';
import { fillTemplate, toSampler } from './samplers.ts';

const ROUNDS = 60;
const ethereum = toSampler({ sampler: 'ethereum', requests: [] });

/** @param block undefined for the height request */
type Backend = (block: number | undefined) => Reply;

function answer(fields: object): Reply {
  const text = JSON.stringify({ jsonrpc: '2.0', id: 1, ...fields });
  return { kind: 'answered', status: 200, text, record: Uint8Array.of(1), latencyMs: 1 };
}

/** It keeps the state of 128 blocks, and its latest 12 are on a fork of its own. */
function honest(height: number): Backend {
  return (block) => {
    if (block === undefined) return answer({ result: `0x${height.toString(16)}` });
    if (block > height || block < height - 128) return answer({ error: { code: -32_000 } });
    return answer({ result: block > height - 12 ? `fork ${height}` : `block ${block}` });
  };
}
const lying =
  (height: number): Backend =>
  (block) =>
    block === undefined ? honest(height)(block) : answer({ result: 'lie' });
const down: Backend = () => ({ kind: 'unanswered' });
const limited: Backend = () => ({ kind: 'unknown', reason: 'GATEWAY_RATE_EXCEEDED' });

/** What many rounds say about each servicer. */
async function classify(...backends: Backend[]): Promise<string[]> {
  const random = seededRandom(1n);
  const verdicts = backends.map(() => new Set<string>());
  for (let i = 0; i < ROUNDS; i++) {
    const round = await runRound({
      sampler: ethereum,
      application: '',
      servicers: backends.length,
      random,
      ask: async (servicer, { body }) => {
        const block = (JSON.parse(body!).params as unknown[]).findLast((one) => typeof one === 'string');
        return backends[servicer]!(block === undefined ? undefined : Number(block));
      },
    });
    for (const [servicer, sample] of round.entries()) {
      if (sample) verdicts[servicer]!.add(sample.isCorrect ? 'correct' : sample.record ? 'wrong' : 'unanswered');
    }
  }
  return verdicts.map((set) => [...set].join() || 'none');
}

const A = honest(1_000);
const CASES: [string, Backend[], string][] = [
  ['a wrong answer loses to the majority', [A, lying(1_000), A], 'correct wrong correct'],
  ['a servicer that is down is unanswered', [A, A, down], 'correct correct unanswered'],
  ['a backend that only returns errors is wrong', [A, A, () => answer({ error: {} })], 'correct correct wrong'],
  ['honest backends may be at different heights', [A, honest(995), honest(1_020)], 'correct correct correct'],
  ['a backend far behind the pruned others is not blamed', [A, A, honest(500)], 'correct correct none'],
  ['a pruned backend far ahead is not blamed', [A, A, honest(5_000)], 'correct correct none'],
  ['claiming to be behind does not hide a lie', [A, A, lying(950)], 'correct correct wrong'],
  ['claiming to be ahead does not hide a lie', [A, A, lying(9_000_000)], 'correct correct wrong'],
  ['two servicers that agree are correct', [A, A], 'correct correct'],
  ['two servicers that disagree get no samples', [A, lying(1_000)], 'none none'],
  ['a tie counts against nobody', [A, A, lying(1_000), lying(1_000)], 'none none none none'],
  ['a rate limit does not count', [A, A, limited], 'correct correct none'],
  ['a gateway that reaches nobody does not count', [down, down, down], 'none none none'],
  [
    'losing honest answers does not let the wrong ones win',
    [A, limited, down, lying(1_000), lying(1_000)],
    'none none none none none',
  ],
];
for (const [name, backends, expected] of CASES) {
  test(name, async () => assert.equal((await classify(...backends)).join(' '), expected));
}

test('a sample is pinned as many blocks below the latest as the service has confirmations', async () => {
  const findPinned = async (service: object): Promise<number[]> => {
    const requests = [{ body: { block: '{{height}}' } }];
    const { services } = fishermanConfigSchema.parse({ services: { '0021': { ...service, requests } } });
    const pinned: number[] = [];
    await runRound({
      sampler: toSampler(services['0021']!),
      application: '',
      servicers: 2,
      random: seededRandom(1n),
      ask: async (_servicer, { body }) => {
        const { block } = JSON.parse(body!);
        if (block !== undefined) pinned.push(block);
        return A(block);
      },
    });
    return pinned;
  };
  assert.deepEqual(await findPinned({}), [988, 988]);
  assert.deepEqual(await findPinned({ confirmations: 0 }), [1_000, 1_000]);
  assert.deepEqual(await findPinned({ confirmations: 30 }), [970, 970]);
});

test('answers are equal whatever their layout, and differ in their last digit', () => {
  const read = (text: string, ...fields: string[]) => normalizeAnswer(200, text, fields);
  assert.equal(
    read('{"jsonrpc":"2.0","id":1,"result":{"a":"0xAB","b":1}}'),
    read('{"result": {"b":1.0, "a":"0xab"},"id":2,"jsonrpc":"2.0"}'),
  );
  assert.equal(read('{"a":{"b":1,"extra":2}}', 'a.b'), read('{"a":{"b":1}}', 'a.b'));
  assert.equal(read('one\r\ntwo\n'), read('one\ntwo'));
  assert.notEqual(read('{"a":18446744073709551615}'), read('{"a":18446744073709551614}'));
  assert.notEqual(read('{"a":"Ab"}'), read('{"a":"ab"}'));
  assert.notEqual(read('{"a":1}', 'missing'), read('{"a":2}', 'missing'));
  assert.equal(typeof read(`${'['.repeat(100_000)}${']'.repeat(100_000)}`), 'string');
  assert.deepEqual(
    [read('{"result":null}'), read('{"error":"no"}'), normalizeAnswer(500, '1', [])],
    [null, null, null],
  );
  const heights = ['7', '"7"', '"0x7"', '-7', '7.5', '{}'].map((value) => readHeight(`{"h":${value}}`, 'h'));
  assert.deepEqual(heights, [7n, 7n, 7n, null, null, null]);
});

test('custom requests are filled in, and need a way to find the height', () => {
  const request = { path: '/b/{{height}}', body: { a: '{{height}}', b: '{{height_string}}', c: '{{height_hex}}' } };
  const parse = (service: object) =>
    fishermanConfigSchema.safeParse({ services: { '0002': { sampler: 'custom', ...service } } });
  const { data } = parse({ requests: [request], height: { path: '/h', fields: ['h'] } });
  const filled = fillTemplate(toSampler(data!.services['0002']!).requests[0]!, '', 26n);
  assert.deepEqual(filled, { path: '/b/26', body: '{"a":26,"b":"26","c":"0x1a"}' });
  assert.deepEqual(parse({ requests: [request] }).error?.issues[0]?.path, ['services', '0002', 'height']);
  assert.deepEqual(parse({}).error?.issues[0]?.path, ['services', '0002', 'requests']);
});
