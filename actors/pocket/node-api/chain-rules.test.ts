import assert from 'node:assert/strict';
import { test } from 'node:test';
import { V2_PARAMS } from '../chain/state/params.ts';
import { ChainRules } from './chain-rules.ts';

test('parameters follow the hash in health, and each session keeps its own rules', async () => {
  const params = new Map(V2_PARAMS);
  let sessions: object[] = [];
  const requests: string[] = [];
  const ask = async (path: string) => {
    requests.push(path);
    if (path === '/v1/query/sessions') return { sessions };
    return [...params].map(([parameter_name, parameter_value]) => ({ parameter_name, parameter_value }));
  };
  const session = (height: bigint, blocks: string) => ({
    session_height: height,
    params: { blocks_per_session: blocks },
  });
  const rules = new ChainRules({ ask: ask as never });
  const lengths = (...heights: bigint[]) => heights.map((height) => rules.ofSession(height)?.blocksPerSession);

  await rules.update(58n, 'a');
  assert.deepEqual(lengths(60n, 61n), [60n, undefined], 'in version 1, sessions are evenly spaced');

  params.set('protocol_version', '2').set('blocks_per_session', '55');
  sessions = [session(60n, '60')];
  await rules.update(61n, 'b');
  assert.equal(rules.params?.get('blocks_per_session'), '55');
  requests.length = 0;
  await rules.update(118n, 'b');
  assert.deepEqual(requests, [], 'nothing is requested within a session');

  sessions = [session(120n, '55')];
  await rules.update(119n, 'b');
  assert.deepEqual(lengths(60n, 110n, 120n), [60n, undefined, 55n]);
});
