import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatSummary, formatTable } from './table.ts';

describe('the table', () => {
  const view = {
    number: 1,
    state: 'running',
    height: 12,
    round: 0,
    peers: 3,
    mempool: 7,
    rssMb: 180.4,
    actorRestarts: 2,
    nodeRestarts: 1,
  };

  it('aligns known values and shows a dash for unknown ones', () => {
    const unknown = { height: null, round: null, peers: null, mempool: null, rssMb: null };
    const silent = { ...view, ...unknown, number: 2, state: 'down' };
    const lines = formatTable([view, silent]);
    assert.equal(new Set(lines.map((line) => line.length)).size, 1);
    assert.match(lines[1]!, /1 {2}running {6}12 .* 180 MB {2}1 \(actors 2\)$/);
    assert.match(lines[2]!, /2 {2}down +- /);
    assert.match(
      formatSummary([view, silent], 12.34),
      /^height 12 down {2}round 0 down .* tx\/s 12\.3 {2}restarts 2 nodes 4 actors$/,
    );
  });
});
