import assert from 'node:assert/strict';
import { closeSync, openSync, readSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { decodeText, lineOf, parseJson } from '../../formats/text.ts';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { readBytes, readText } from './file.ts';

const source = { name: 'a.json', code: 'A_INVALID' };

test('text decodes identically from every encoding that editors and shells write', () => {
  const text = '{"name": "Kängurū 🦘"}\r\n';
  const little = Buffer.from(`\ufeff${text}`, 'utf16le');
  for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`), little, Buffer.from(little).swap16()]) {
    assert.equal(decodeText(bytes, source), text);
  }
  for (const bytes of [little.subarray(2), Buffer.from(little.subarray(2)).swap16()]) {
    assert.throws(() => decodeText(bytes, source), { code: 'A_INVALID', message: /UTF-16 without a byte order mark/ });
  }
  assert.throws(() => decodeText(little.subarray(0, -1), source), { code: 'A_INVALID' });
  assert.equal(decodeText(Buffer.from('"\ufffd"'), source), '"\ufffd"');
  assert.equal(decodeText(new Uint8Array(), source), '');
  assert.throws(() => decodeText(Buffer.from('{\n  "é": 1}', 'latin1'), source), {
    code: 'A_INVALID',
    message: 'a.json: line 2, column 4 is not valid UTF-8: save the file as UTF-8',
  });
});

test('invalid JSON is reported by line, column and cause, and is not quoted', () => {
  const cases: [string, string][] = [
    ['', 'line 1, column 1 is empty'],
    [' \n', 'line 1, column 1 is empty'],
    ['{\n  "a": secret\n}', 'line 2, column 8 has an invalid JSON value'],
    ['{\n  “a”: 1\n}', 'line 2, column 3 has an invalid JSON value'],
    ['{"a": 1,\n}', 'line 2, column 1 needs a name'],
    ['{"a": [1, 2,]}', 'line 1, column 13 needs a value'],
    ['{"a" 1}', 'line 1, column 6 needs a colon'],
    ['{"a": 1 "b": 2}', 'line 1, column 9 needs a comma'],
    ['{"a": 1', 'line 1, column 8 needs a closing brace'],
    ['[1', 'line 1, column 3 needs a closing bracket'],
    ['{"a": 1} x', 'line 1, column 10 has '],
    ['{} {}', 'line 1, column 4 has extra text after the end'],
    ['{"a": 1} // secret', 'line 1, column 10 has a comment'],
    ['{"a": "secret}', 'line 1, column 7 has a string without'],
    ['{"a": "C:\\secret"}', 'line 1, column 7 has an invalid escape sequence'],
    ['{"a": "secret\n"}', 'line 1, column 7 has a string without'],
    ['{"a": "secret\t"}', 'line 1, column 7 has a control character'],
    ['{"a": 1, "b": {"a": 2, "a": 3}}', 'line 1, column 24 repeats the key "a"'],
    ['{"a": 01}', 'line 1, column 8 needs a comma'],
    ['['.repeat(10_000) + ']'.repeat(10_000), 'line 1, column 101 is nested more than 100 levels deep'],
    [`["\\\\",\n${'{"a":'.repeat(10_000)}`, 'line 2, column 496 is nested'],
    ['[},'.repeat(10_000), 'line 1, column 2 needs a value'],
  ];
  for (const [text, start] of cases) {
    assert.throws(
      () => parseJson(text, source),
      (error: { code: string; message: string }) => {
        assert.equal(error.code, 'A_INVALID');
        assert.ok(error.message.startsWith(`a.json: ${start}`), `${text}: ${error.message}`);
        assert.doesNotMatch(error.message, /secret/);
        return true;
      },
      text,
    );
  }
  const brackets = Array(200).fill([`"${'['.repeat(200)}`]);
  assert.deepEqual(parseJson(JSON.stringify(brackets), source), brackets);
  assert.deepEqual(parseJson('{"a": [{"b": 1}, {"b": 1}]}', source), { a: [{ b: 1 }, { b: 1 }] });
});

test('finds the line of a value, or of its parent if it is missing', () => {
  const text = '{\n  "a": {\n    "b": [1,\n 2]\n  }\n}';
  assert.equal(lineOf(text, ['a', 'b', 1]), 4);
  assert.equal(lineOf(text, ['a', 'c']), 2);
  assert.equal(lineOf(text, ['d']), 1);
});

test('a file that is too large is not read whole', () => {
  const directory = temporaryDirectory();
  const name = join(directory, 'a');
  writeFileSync(name, 'x'.repeat(200_000));
  assert.equal(readText({ ...source, name, maxBytes: 200_000 }).length, 200_000);
  assert.throws(() => readText({ ...source, name, maxBytes: 199_999 }), { code: 'A_INVALID', message: /199999 bytes/ });
  if (process.platform === 'linux') {
    assert.throws(() => readText({ ...source, name: '/dev/zero', maxBytes: 100_000 }), { code: 'A_INVALID' });
  }
});

test('a regular file is read into one buffer, from its current position and up to its limit', () => {
  const file = { ...source, name: join(temporaryDirectory(), 'large'), maxBytes: 4 << 20 };
  const content = Buffer.alloc(file.maxBytes, 'potoroo');
  writeFileSync(file.name, content);
  const read = (skipped: number, maxBytes = file.maxBytes): Buffer => {
    const fd = openSync(file.name, 'r');
    try {
      readSync(fd, Buffer.alloc(skipped));
      return readBytes(fd, { ...file, maxBytes });
    } finally {
      closeSync(fd);
    }
  };
  const before = process.memoryUsage().arrayBuffers;
  assert.ok(read(0).equals(content));
  assert.ok(process.memoryUsage().arrayBuffers - before < 1.5 * content.length);
  assert.ok(read(3).equals(content.subarray(3)));
  assert.throws(() => read(0, content.length - 1), { code: 'A_INVALID', message: /has more than/ });
});
