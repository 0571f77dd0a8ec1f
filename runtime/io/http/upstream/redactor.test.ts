import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findSecrets } from './backend-secrets.ts';
import { Redactor } from './redactor.ts';
import { ResponseMasks } from './response-masks.ts';

test('a secret is masked at the start, in the middle and at the end, wherever its rarest byte is', () => {
  for (const secret of ['10.0.0.5:8545', '-leading', 'trailing=', 'a1b2c3d4', '\xe9t\xe9']) {
    const mask = '*'.repeat(secret.length);
    const masked = new Redactor([secret]).bytes(Buffer.from(`${secret} 2.0 ${secret} ${secret}`, 'latin1'));
    assert.equal(Buffer.from(masked).toString(), `${mask} 2.0 ${mask} ${mask}`);
  }
});

test('an address is masked in errors, and also in results unless it is a loopback address', () => {
  const hosts = { '10.0.0.5:8545': true, 'node.internal': true, 'localhost:11434': false, '[::1]:8000': false };
  for (const [host, isSecret] of Object.entries(hosts)) {
    const masks = new ResponseMasks(findSecrets([`http://${host}`], {}), () => []);
    const isMasked = (status: number): boolean => !String(masks.body(status, Buffer.from(host))).includes(host);
    assert.deepEqual([isMasked(500), isMasked(200)], [true, isSecret], host);
  }
});

test('a streamed error is masked strictly wherever it is cut, and a streamed result is not', () => {
  const masks = new ResponseMasks(findSecrets(['http://node.internal?key=abc'], {}), () => []);
  for (const [member, shown] of Object.entries({ error: '***', result: 'abc' })) {
    const body = Buffer.from(` {"${member}":"bad key abc"}`);
    for (let cut = 0; cut < body.length; cut++) {
      const parts = [body.subarray(0, cut), body.subarray(cut), null].map(masks.stream());
      assert.equal(String(Buffer.concat(parts)), ` {"${member}":"bad key ${shown}"}`);
    }
  }
});
