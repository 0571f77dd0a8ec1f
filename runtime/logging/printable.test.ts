import assert from 'node:assert/strict';
import { test } from 'node:test';
import { printable } from './printable.ts';

test('joiners stay where they spell a word or an emoji, and are escaped elsewhere', () => {
  const wales = '🏴\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}';
  const words = ['می\u200cخواهم', 'क्\u200dष', 'ශ්\u200dරී', 'അവന്\u200d', 'a\tb'];
  for (const text of [...words, '👨\u200d👩\u200d👧', '👩🏽\u200d💻', '🏳\ufe0f\u200d🌈', wales])
    assert.equal(printable(text), text);
  const hidden = [
    'ali\u200dce',
    '1\u200c0',
    '۱\u200c۰',
    '\u200d👩',
    'می\u200c',
    'می\u200c\u200cخ',
    'م\u202eی',
    '🏴\u{e0067}',
  ];
  for (const text of hidden) assert.doesNotMatch(printable(text), /\p{Cf}/u);
});
