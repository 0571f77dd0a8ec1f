import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listOwnUrls } from './url-list.ts';

const backend = (url: string, ws_url = '') => ({ url, ws_url });

test('a URL has one servicer and a name of its own, however often it is configured', () => {
  const urls = listOwnUrls('0021', ['a', 'b', 'c', 'd', 'e'], {
    '0021': backend('https://example.com/KEY1'),
    '0021/b': backend('https://example.com/KEY1/'),
    '0021/d': backend('https://example.com/KEY2', 'wss://example.com/KEY2'),
    '0021/f': backend('https://no-servicer.example'),
  });
  assert.deepEqual(
    urls.map(({ servicer, entry, name }) => `${servicer} ${entry} ${name}`),
    ['a 0021 https://example.com/… (1)', 'd 0021/d https://example.com/… (2)', 'd 0021/d wss://example.com/…'],
  );
});
