import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { TreeBroadcast } from '#api/routes/diagnostics.ts';
import { formatBroadcasts } from './broadcasts.ts';
import { chooseMessage, formatJoined, joinBroadcast, listMessages, type NodeReport } from './join.ts';
import { formatPlan, planExample } from './plan.ts';

const ID = 'ab'.repeat(32);
const address = (node: number): string => String(node).repeat(40);

function record(fields: Partial<TreeBroadcast>): TreeBroadcast {
  return {
    id: ID,
    author: address(1),
    height: 7,
    size: 500,
    announced_ms: 0,
    parent: address(1),
    children: [],
    neighbours: [],
    source: 'parent',
    from: address(1),
    elapsed_ms: 5,
    copies_received: 1,
    copies_sent: 0,
    requests: 0,
    ...fields,
  };
}

function reports(...records: (TreeBroadcast[] | null)[]): NodeReport[] {
  return records.map((broadcasts, index) => ({ number: index + 1, address: address(index + 1), broadcasts }));
}

it('an example plan draws every validator once, and its id shuffles them', () => {
  for (const validators of [1, 2, 27, 1_000]) {
    const drawn = formatPlan(planExample(validators, ID)).slice(3);
    assert.equal(new Set(drawn.map((line) => /\d+/.exec(line)![0])).size, validators);
    assert.equal(drawn.length, validators);
  }
  assert.notDeepEqual(planExample(27, ID).nodes, planExample(27, '0'.repeat(64)).nodes);
});

describe('the records of a local network', () => {
  const own = record({ parent: null, source: 'self', from: null, children: [2, 3].map(address), copies_sent: 2 });
  const repaired = record({ parent: address(3), source: 'neighbour', from: address(2), elapsed_ms: 160, height: 6 });

  it('are joined into one tree, with a dead node, its repaired child and a missing copy', () => {
    const lost = record({ parent: address(3), source: null, from: null, elapsed_ms: null, requests: 2 });
    const all = reports([own], [record({ copies_received: 2 })], null, [repaired], [lost], []);
    assert.deepEqual(formatJoined(joinBroadcast(listMessages(all)[0]!, all)), [
      `message ${ID}`,
      'height 7, 500 bytes, validators: 5, repairs: 1',
      '',
      'node 1  author, copies sent: 2',
      '├─ node 2  5 ms, 2 copies',
      '└─ node 3  no record: the node is down or has restarted',
      '   ├─ node 4  160 ms, REPAIRED from node 2',
      '   └─ node 5  MISSING, requests: 2',
      '',
      'not in the tree: node 6',
    ]);
  });

  it("give a message its author's height, and a height its largest message", () => {
    const small = { ...own, id: 'cd'.repeat(32), size: 100, announced_ms: 1 };
    const next = { ...own, id: 'ef'.repeat(32), height: 8, announced_ms: 2 };
    const messages = listMessages(reports([repaired], [own, small, next]));
    assert.deepEqual(
      [undefined, 8, 6].map((height) => chooseMessage(messages, height)),
      [own, next, undefined],
    );
  });

  it('are listed with repairs marked, or with the reason why there are none', () => {
    const answer = { address: address(4), mode: 'auto' as const, tree: null };
    assert.match(formatBroadcasts({ ...answer, broadcasts: [repaired] })[1]!, /22222222 {2}neighbour \(repair\) +160/);
    assert.match(formatBroadcasts({ ...answer, broadcasts: [] })[1]!, /go directly.*--tree always/);
  });
});
