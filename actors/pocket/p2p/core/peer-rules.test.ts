import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MAX_RULES, NO_RULES, type PeerRules, peerRulesSchema, withAdded, withBan, withRemoved } from './peer-rules.ts';

const validator = (index: number): string => String(index).padStart(40, '0');
const addressAt = (index: number): string => `/ip4/127.0.0.1/tcp/${index + 1}`;

it('the peer rules are bounded, and expired bans make room', () => {
  const indexes = Array.from({ length: MAX_RULES }, (_, index) => index);
  const bans = indexes.map((index) => ({ peer: validator(index), until: new Date(1_000).toISOString() }));
  const full: PeerRules = peerRulesSchema.parse({ version: 1, added: indexes.map(addressAt), bans });
  assert.throws(() => withAdded(full, addressAt(MAX_RULES), []), { code: 'PEER_RULES_FULL' });
  assert.throws(() => withBan(full, validator(MAX_RULES), 2_000, 999), { code: 'PEER_RULES_FULL' });
  assert.equal(withBan(full, validator(0), 2_000, 999).bans.length, MAX_RULES);
  assert.equal(withBan(full, validator(MAX_RULES), 2_000, 1_000).bans.length, 1);
});

it('a removal is forgotten once its address has left the configuration', () => {
  const first = withRemoved(NO_RULES, [addressAt(0)], [addressAt(0), addressAt(1)]);
  assert.deepEqual(first.removed, [addressAt(0)]);
  assert.deepEqual(withRemoved(first, [addressAt(1)], [addressAt(1)]).removed, [addressAt(1)]);
});

it('entries that were written by hand are read in their canonical form', () => {
  const bans = [{ peer: `0x${'AB'.repeat(20)}`, until: '2030-01-01T00:00:00+02:00' }];
  const rules = peerRulesSchema.parse({ version: 1, added: ['/ip6/0:0:0:0:0:0:0:1/tcp/1'], bans });
  assert.deepEqual([rules.added, rules.bans[0]!.peer], [['/ip6/::1/tcp/1'], 'ab'.repeat(20)]);
  assert.ok(!peerRulesSchema.safeParse({ version: 1, added: ['nowhere'] }).success);
});
