import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSameUrl, maskUrl } from './url-text.ts';

test('a displayed URL keeps the names by which its operator knows it, and nothing that may be a key', () => {
  const shown = {
    'http://127.0.0.1:8545': 'http://127.0.0.1:8545',
    'http://[::1]:8545/': 'http://[::1]:8545',
    'http://geth:8545': 'http://geth:8545',
    'https://me:KEY@a.example': 'https://a.example/…',
    'https://a.example?key=KEY': 'https://a.example/…',
    'https://eth-mainnet.g.provider.com/v2/KEY': 'https://eth-mainnet.g.provider.com/…',
    'https://node2.rpc.example.org': 'https://node2.rpc.example.org',
    'https://swordfish.base-mainnet.provider.com': 'https://….base-mainnet.provider.com',
    'https://nd-123-456-789.provider.com': 'https://….provider.com',
    'wss://0123456789abcdef.example:8546': 'wss://….example:8546',
    'http://swordfish.localhost:1': 'http://….localhost:1',
  };
  for (const [url, text] of Object.entries(shown)) assert.equal(maskUrl(url), text);
});

test('two spellings of a URL are the same, and two keys are not', () => {
  const url = 'http://localhost/v2/key?a=1&b=2';
  for (const same of ['HTTP://LOCALHOST:80/v2/key/?a=1&b=2', 'http://127.0.0.1/v2/key?b=2&a=1#x'])
    assert.ok(isSameUrl(url, same), same);
  for (const other of ['http://localhost/v2/KEY?a=1&b=2', 'http://localhost:81/v2/key?a=1&b=2', `${url}3`])
    assert.ok(!isSameUrl(url, other), other);
});
