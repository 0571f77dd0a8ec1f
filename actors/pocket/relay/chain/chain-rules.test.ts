import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOversizedTerms } from '#chain/activation/conditions.ts';
import { hashParams } from '#chain/governance/params-hash.ts';
import { readRelayRules } from '#chain/relays/relay-rules.ts';
import { V2_PARAMS } from '#chain/state/params.ts';
import { ChainRules } from './chain-rules.ts';

test('parameters follow the hash in health, and each session keeps its own rules', async () => {
  const params = new Map(V2_PARAMS);
  let sessions: object[] = [];
  const requests: string[] = [];
  const call = async ({ path }: { path: string }) => {
    requests.push(path);
    if (path === '/v1/query/sessions') return { sessions };
    return [...params].map(([parameter_name, parameter_value]) => ({ parameter_name, parameter_value }));
  };
  const session = (height: number, blocks: string) => ({
    session_height: height,
    params: { blocks_per_session: blocks },
  });
  const rules = new ChainRules({ call: call as never });
  const lengths = (...heights: bigint[]) => heights.map((height) => rules.ofSession(height)?.blocksPerSession);

  await rules.update(58n, hashParams(params));
  assert.deepEqual(lengths(60n, 61n), [60n, undefined], 'in version 1, sessions are evenly spaced');

  params.set('protocol_version', '2').set('blocks_per_session', '55');
  sessions = [session(60, '60')];
  await rules.update(61n, hashParams(params));
  assert.equal(rules.params?.get('blocks_per_session'), '55');
  requests.length = 0;
  await rules.update(118n, hashParams(params));
  assert.deepEqual(requests, [], 'nothing is requested within a session');

  sessions = [session(120, '55')];
  await rules.update(119n, hashParams(params));
  assert.deepEqual(lengths(60n, 110n, 120n), [60n, undefined, 55n]);

  const announced = hashParams(new Map(params).set('message_claim_fee', '7'));
  await rules.update(120n, announced);
  params.set('message_claim_fee', '7');
  await rules.update(121n, announced);
  assert.equal(rules.params?.get('message_claim_fee'), '7', 'the parameters of a node that was behind are not kept');
});

test('the oldest open session keeps its rules under the longest windows that a genesis file allows', async () => {
  const params = new Map(V2_PARAMS).set('protocol_version', '2');
  const allows = (sessions: number): boolean =>
    findOversizedTerms(readRelayRules(new Map(params).set('proof_window_close_offset', `${60 * sessions}`), 0n)) ===
    null;
  const sessions: object[] = [];
  while (allows(sessions.length)) sessions.push({ session_height: 60 * sessions.length, params: {} });
  const list = [...params].map(([parameter_name, parameter_value]) => ({ parameter_name, parameter_value }));
  const call = async ({ path }: { path: string }) => (path === '/v1/query/sessions' ? { sessions } : list);
  const rules = new ChainRules({ call: call as never });
  await rules.update(BigInt(60 * sessions.length), hashParams(params));
  assert.notEqual(rules.ofSession(0n), undefined);
});
