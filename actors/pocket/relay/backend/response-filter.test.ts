import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maskUrl } from '#runtime/formats/url-text.ts';
import { BackendUrl } from '#runtime/io/http/upstream/backend-url.ts';
import { backendSchema } from './config.ts';
import { ResponseFilter } from './response-filter.ts';

const CALL = { method: 'POST', path: '/', body: Buffer.from('{"jsonrpc":"2.0","id":1,"method":"m"}') };

/** Keys that no correct result contains, and then those that look like a name. */
const DISTINCT_KEYS = ['k3yOfTheProvider0123', 'zXqTwLmPbRsD', '4815162342108', 'qwertyuiopasdfghjklz', 'a1b2c3d4'];
const KEYS = [...DISTINCT_KEYS, 'correct-horse-battery', 'swordfish', 'Hunter2', 'x7Qp', '918273'];
const PLACES: readonly ((key: string) => string)[] = [
  (key) => `https://rpc.example.com/${key}`,
  (key) => `https://rpc.example.com/v2/${key}/eth`,
  (key) => `https://rpc.example.com/v2/project:${key};v=1`,
  (key) => `https://rpc.example.com/?id=${key}`,
  (key) => `https://rpc.example.com/?chain=eth&${key}`,
  (key) => `https://${key}:pw@rpc.example.com`,
  (key) => `https://me:${key}@rpc.example.com`,
  (key) => `https://rpc.example.com/?${key}==`,
  (key) => `https://${key}.rpc.example.com`,
];

function createFilter(url: string) {
  const filter = new ResponseFilter(backendSchema.parse({ url }), new BackendUrl(url));
  const pass = (status: number, text: string, headers = {}): string => {
    const response = filter.response(CALL, { status, headers, body: Buffer.from(text) });
    return response.headers.map(({ value }) => value).join() + Buffer.from(response.body);
  };
  return { filter, pass };
}

function listErrors(message: string): [status: number, body: string][] {
  const error = { code: -32_000, message };
  const bodies = [
    ...[1, 'result', 'x'.repeat(200), { result: 1 }].map((id) => ({ jsonrpc: '2.0', id, error })),
    ...[null, false, ''].map((result) => ({ result, error, id: 1 })),
    { message },
    [
      { id: 1, result: '0x1' },
      { id: 'x'.repeat(200), error },
    ],
  ];
  return [[401, message], [200, message], ...bodies.map((body): [number, string] => [200, JSON.stringify(body)])];
}

test('no key reaches a client or a log, whatever it looks like, wherever it stands and however it is quoted', () => {
  for (const key of KEYS) {
    for (const url of PLACES.map((place) => place(key))) {
      const { filter, pass } = createFilter(url);
      const shown = [maskUrl(url)];
      for (const quoted of [url, `key '${key}' is wrong`, key.toUpperCase()]) {
        shown.push(...listErrors(quoted).map(([status, body]) => pass(status, body)));
        shown.push(pass(200, '{"result":1}', { 'x-reason': quoted }), filter.logText(quoted));
        shown.push(String(filter.message(Buffer.from(JSON.stringify({ id: 1, error: quoted })), false)));
      }
      if (DISTINCT_KEYS.includes(key)) shown.push(pass(200, JSON.stringify({ id: 1, result: url })));
      for (const text of shown) assert.ok(!text.toLowerCase().includes(key.toLowerCase()), `${url}: ${text}`);
    }
  }
});

test('a long key is masked inside a part of the URL, in the name of a header, and if only a piece is quoted', () => {
  const [key, uuid] = ['Qk7Zr2Lm9Xw4Tt8Vv1Bn5Hs3', '0f8fad5b-d9cb-469f-a165-70867728950e'];
  for (const place of [`a.example/v2/${key}.json`, `a.example/?${key}=1`, `eth-${key}.a.example`]) {
    const { pass } = createFilter(`https://${place}`);
    const shown = pass(403, `${key} ${key.slice(0, 20)}… …${key.slice(-16)}`, { [`x-${key.toLowerCase()}`]: 'seen' });
    assert.match(shown, /^[* …]+$/, place);
  }
  assert.match(createFilter(`https://a.example/${uuid}`).pass(403, uuid.replaceAll('-', '')), /^\*+$/);
});

test('a key is also masked as a backend decodes or escapes it', () => {
  const { pass } = createFilter('https://rpc.example.com/?id=my+s%C3%A9same%26co');
  for (const quoted of ['my sésame&co', 'my+sésame&amp;co', 'my s\\u00e9same&co', 'my%20s%c3%a9same%26co'])
    assert.doesNotMatch(pass(403, quoted), /same/, quoted);
});

test('a key made of words is masked in results, and the ID of a chain is not', () => {
  const places = (text: string): string[] => [`https://a.example/v2/${text}`, `https://a.example/rpc?id=${text}`];
  const pass = (url: string, result: unknown): unknown =>
    JSON.parse(createFilter(url).pass(200, JSON.stringify({ id: 1, result }))).result;
  for (const key of ['brave-otter-mango', 'red_fox_sky', 'brave-otter-mango-42', 'BraveOtterMangoTree'])
    for (const url of places(key)) assert.equal(pass(url, key), '*'.repeat(key.length), url);
  const ids = [
    'gravity-bridge-3',
    'theta-testnet-001',
    'crypto-org-chain-mainnet-1',
    'evmos_9001-2',
    'Binance-Chain-Tigris',
    'shentu-2.2',
  ];
  for (const id of ids) for (const url of places(id)) assert.equal(pass(url, id), id, url);
  // These cannot be told from a key, so they stay only where a result names its chain.
  for (const id of ['brave-otter-mango-1', 'FUNCTION-X', 'x7k2m9q4z8w1v5b3n6']) {
    const result = { node_info: { network: id }, header: { chain_id: id }, chainId: id };
    for (const url of places(id))
      assert.deepEqual(pass(url, { ...result, key: id }), { ...result, key: '*'.repeat(id.length) });
  }
});

test('the names in a URL change no result, and its common words no error', () => {
  const urls = {
    'https://11155111.rpc.example.com/main/evm/11155111': '11155111',
    'https://gravity-bridge-3.example.com/api/tokenBalances': 'gravity-bridge-3 tokenBalances',
    'https://rpc.example.com/v1/projects/demo?network=injective-1': '/v1/projects/demo?network=injective-1&page=2',
    'http://127.0.0.1:8332/wallet/savings': 'savings',
    'http://127.0.0.1:8000/v1/chat/completions?stream=true': 'POST /v1/chat/completions is true',
  };
  for (const [url, result] of Object.entries(urls)) {
    for (const body of [{ id: 1, result }, { result, error: null }, [{ id: 'x'.repeat(200), result }]])
      assert.equal(createFilter(url).pass(200, JSON.stringify(body)), JSON.stringify(body));
  }
  const error = '{"jsonrpc":"2.0","id":1,"error":{"code":3,"message":"archive state of block 1 is pruned"}}';
  assert.equal(createFilter('https://archive.example.com/jsonrpc/1/archive?v=2').pass(200, error), error);
});
