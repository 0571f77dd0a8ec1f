import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DelayedLink } from '#test/scenarios/node-turnover/link.ts';
import { hexOf, startNode, type TestNodeOptions, until, untilValidators } from '../../testing/network.ts';

test('validators behind a long link are distant, also for a hidden one, until they disconnect', async (t) => {
  const start = (options: TestNodeOptions) => startNode(t, { ...options, discover: false });
  const far = await start({ index: 0 });
  const near = await start({ index: 2 });
  const link = await DelayedLink.open(far.port, 60);
  t.after(() => link.close());
  const peers = [far.address.replace(`/tcp/${far.port}`, `/tcp/${link.port}`), near.address];
  const sentry = await start({ index: 10, privatePeers: [hexOf(1)], peers });
  const hidden = await start({ index: 1, sentries: [sentry.address] });

  await untilValidators(2, hidden);
  await until(() => far.distant().join() === hexOf(1), 'the hidden validator to be distant');
  await until(() => hidden.distant().join() === hexOf(0), 'the report of the sentry');
  assert.equal(hidden.network.provenValidators, 2);

  await link.close();
  await until(() => hidden.distant().length + far.distant().length === 0, 'no distant validator');
});
