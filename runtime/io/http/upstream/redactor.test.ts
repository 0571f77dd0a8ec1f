import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redactor } from './redactor.ts';

test('a secret is masked at the start, in the middle and at the end, wherever its rarest byte is', () => {
  for (const secret of ['10.0.0.5:8545', '-leading', 'trailing=', 'a1b2c3d4', '\xe9t\xe9']) {
    const mask = '*'.repeat(secret.length);
    const masked = new Redactor([secret]).bytes(Buffer.from(`${secret} 2.0 ${secret} ${secret}`, 'latin1'));
    assert.equal(Buffer.from(masked).toString(), `${mask} 2.0 ${mask} ${mask}`);
  }
});
