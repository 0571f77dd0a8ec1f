import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import type { Announce, Body, TreeControl } from './frames.ts';
import type { OnProgress, TreeEvent } from './host.ts';
import { RainTree } from './rain-tree.ts';

const STEP_MS = 200;
const DEADLINE_MS = 1_000;
const CHILDREN = ['c1', 'c2', 'c3'];
const NEIGHBOURS = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8'];

function announce(id: string, change: Partial<Announce> = {}): Announce {
  const position = { parent: 'parent', children: CHILDREN, neighbours: NEIGHBOURS };
  return { kind: 'announce', id, size: 1, stepMs: STEP_MS, deadlineMs: DEADLINE_MS, ...position, ...change };
}

const bodyOf = (id: string): Body => ({ kind: 'body', id, body: Uint8Array.of(1) });

/** One node whose peers the test plays. No stream takes a body unless the test says so. */
function setUp(leader = 'leader') {
  const clock = new VirtualClock();
  const frames: { to: string; atMs: number; frame: TreeControl }[] = [];
  const copies: { to: string; onProgress: OnProgress }[] = [];
  const delivered: string[] = [];
  const events: TreeEvent[] = [];
  const tree = new RainTree({
    clock,
    random: { fraction: () => 0 },
    send: (to, frame) => frames.push({ to, atMs: clock.now(), frame }),
    sendBody: (to, _, onProgress) => copies.push({ to, onProgress }) > 0,
    deliver: (author) => delivered.push(author),
    arrived: () => undefined,
    count: (event) => events.push(event),
  });
  tree.onView(1n, 0, [leader]);
  const wait = (ms: number): void => {
    const endMs = clock.now() + ms;
    while ((clock.next() ?? Number.POSITIVE_INFINITY) <= endMs) clock.step();
    clock.moveTo(endMs);
  };
  const sent = (kind: string) => frames.filter(({ frame }) => frame.kind === kind);
  const served = (): string[] => copies.map(({ to }) => to);
  const counted = (event: TreeEvent): number => events.filter((one) => one === event).length;
  return { tree, clock, copies, delivered, wait, sent, served, counted };
}

describe('a member of a tree', () => {
  it('sends one copy at a time, skips a child that has it, and does not wait for a stalled one', () => {
    const { tree, copies, delivered, wait, sent, served } = setUp();
    tree.receive('leader', announce('m'));
    tree.receive('parent', bodyOf('m'));
    assert.deepEqual([delivered, served(), sent('have').length], [['leader'], ['c1'], 9]);
    tree.receive('n1', { kind: 'want', id: 'm' });
    tree.receive('c2', { kind: 'have', id: 'm' });
    wait(STEP_MS - 1);
    copies[0]!.onProgress(false);
    wait(STEP_MS - 1);
    assert.deepEqual(served(), ['c1']);
    copies[0]!.onProgress(true);
    wait(STEP_MS);
    assert.deepEqual(served(), ['c1', 'c3', 'n1']);
  });

  it('asks the author at most eight steps after the deadline, however its neighbours time their lies', () => {
    for (const liesAtMs of [0, DEADLINE_MS - STEP_MS, DEADLINE_MS - 1]) {
      const { tree, wait, sent } = setUp();
      tree.receive('leader', announce('m'));
      wait(liesAtMs);
      for (const peer of [...NEIGHBOURS, ...NEIGHBOURS, 'unknown']) tree.receive(peer, { kind: 'have', id: 'm' });
      wait(60_000);
      assert.deepEqual(
        sent('want').map(({ to }) => to),
        [...NEIGHBOURS, 'leader'],
      );
      assert.ok(sent('want')[8]!.atMs <= DEADLINE_MS + 8 * STEP_MS);
    }
  });

  it('uses a body and a HAVE that overtook the announcement, but not after two seconds', () => {
    const { tree, delivered, wait, served, counted } = setUp();
    tree.receive('n1', bodyOf('old'));
    wait(2_000);
    tree.receive('parent', bodyOf('m'));
    tree.receive('c1', { kind: 'have', id: 'm' });
    for (const id of ['old', 'm']) tree.receive('leader', announce(id));
    assert.deepEqual([delivered, served(), counted('unannounced')], [['leader'], ['c2'], 1]);
  });

  it('forwards nothing for another author and asks it at once, until it turns out to lead', () => {
    const { tree, delivered, sent, served } = setUp();
    tree.receive('next', announce('m'));
    tree.receive('parent', bodyOf('m'));
    tree.receive('n1', { kind: 'want', id: 'm' });
    assert.deepEqual([sent('want')[0]!.to, delivered, served()], ['next', ['next'], []]);
    tree.onView(2n, 0, ['next']);
    assert.deepEqual(served(), ['c1']);
  });

  it('passes a repeated message to consensus again, at most once a step', () => {
    const { tree, delivered, wait } = setUp();
    tree.receive('leader', announce('m'));
    tree.receive('parent', bodyOf('m'));
    wait(500);
    for (let count = 0; count < 100; count++) tree.receive('leader', announce('m'));
    assert.equal(delivered.length, 2);
  });

  it('sends at most one copy per child and neighbour under a flood of requests', () => {
    const { tree, wait, served } = setUp();
    tree.receive('leader', announce('m'));
    tree.receive('parent', bodyOf('m'));
    for (let count = 0; count < 100; count++) {
      for (const peer of [...NEIGHBOURS, ...CHILDREN, `unknown${count}`]) tree.receive(peer, { kind: 'want', id: 'm' });
      wait(STEP_MS);
    }
    assert.deepEqual(served(), [...CHILDREN, ...NEIGHBOURS]);
  });

  it('forwards four messages of a leader per view', () => {
    const { tree, wait, served } = setUp();
    for (let count = 0; count < 100; count++) {
      tree.onView(1n, 0, ['leader']);
      tree.receive('leader', announce(`m${count}`));
      tree.receive('parent', bodyOf(`m${count}`));
      wait(3 * STEP_MS);
    }
    assert.equal(served().length, 4 * CHILDREN.length);
  });

  it('forwards the next block of a leader that has two heights in a row, before it learns of the second', () => {
    const { tree, wait, sent, served } = setUp();
    tree.onView(1n, 0, ['leader', 'leader']);
    for (const id of ['prepare', 'precommit', 'commit', 'decide', 'next prepare']) {
      tree.receive('leader', announce(id));
      tree.receive('parent', bodyOf(id));
      wait(3 * STEP_MS);
    }
    assert.deepEqual([served().length, sent('want')], [5 * CHILDREN.length, []]);
  });

  it("keeps 16 broadcasts and 4 early bodies under a flood, and among them the leader's", () => {
    const { tree, delivered, served, counted } = setUp();
    tree.receive('leader', announce('m'));
    for (let count = 0; count < 1_000; count++) {
      tree.receive(`other${count % 10}`, announce(count === 999 ? 'm' : `x${count}`, { children: ['victim'] }));
      tree.receive(`other${count % 10}`, bodyOf(`y${count}`));
    }
    assert.deepEqual([counted('unannounced'), tree.records.length], [996, 64]);
    assert.equal(1 + counted('request') - counted('evicted'), 16);
    tree.receive('parent', bodyOf('m'));
    assert.deepEqual([delivered[0], served()], ['leader', ['c1']]);
  });

  it('caps the announced times, and forgets a broadcast two heights later', () => {
    const { tree, clock, delivered } = setUp();
    tree.receive('leader', announce('m', { deadlineMs: 2 ** 32 - 1 }));
    tree.onView(2n, 0, ['next']);
    assert.equal(clock.next(), 30_000);
    tree.onView(3n, 0, ['next']);
    assert.equal(clock.next(), undefined);
    tree.receive('parent', bodyOf('m'));
    assert.deepEqual(delivered, []);
  });
});

describe('the author of a tree', () => {
  const [author, ...members] = Array.from({ length: 27 }, (_, at) => String(at).padStart(40, '0'));
  const message = new Uint8Array(200_000);

  function setUpAuthor() {
    const node = setUp(author);
    const others: number[] = [];
    const outgoing = { author: author!, members, message, sendToOthers: () => others.push(node.copies.length) };
    assert.ok(node.tree.broadcast(outgoing));
    const { id, children } = node.tree.records[0]!;
    return { ...node, outgoing, others, id, children, leaves: members.filter((one) => !children.includes(one)) };
  }

  it('announces to all, sends to its children, and then to the validators outside the tree', () => {
    const { copies, sent, served, others, children, wait } = setUpAuthor();
    for (const copy of copies) copy.onProgress(true);
    wait(60_000);
    assert.deepEqual([sent('announce').length, served(), others], [26, children, [6]]);
  });

  it('answers a member from the deadline on, once per connection', () => {
    const { tree, copies, served, id, leaves, wait } = setUpAuthor();
    const [asking, satisfied] = leaves as [string, string];
    for (const copy of copies) copy.onProgress(true);
    for (const peer of [asking, satisfied, 'unknown']) tree.receive(peer, { kind: 'want', id });
    tree.receive(satisfied, { kind: 'have', id });
    wait(3 * STEP_MS - 1);
    assert.deepEqual(served().slice(6), []);
    wait(60_000);
    tree.receive(asking, { kind: 'want', id });
    assert.deepEqual(served().slice(6), [asking]);
    tree.onReconnected(asking);
    tree.receive(asking, { kind: 'want', id });
    assert.deepEqual(served().slice(6), [asking, asking]);
  });

  it('serves a member that has forgotten its copy again, once per repeat', () => {
    const { tree, copies, served, id, children, wait } = setUpAuthor();
    const child = children[0]!;
    const forgetAndAsk = (): void => {
      for (const kind of ['have', 'want'] as const) tree.receive(child, { kind, id });
    };
    for (const copy of copies) copy.onProgress(true);
    wait(60_000);
    forgetAndAsk();
    assert.deepEqual(served().slice(6), []);
    tree.findOwn(message)!.announce(child);
    for (let count = 0; count < 10; count++) forgetAndAsk();
    assert.deepEqual(served().slice(6), [child]);
  });

  it('is not held up beyond the guarantee by members that read slowly', () => {
    const { tree, copies, served, id, others, wait } = setUpAuthor();
    for (const peer of members) tree.receive(peer, { kind: 'want', id });
    for (let halfSteps = 0; halfSteps < 2 * (3 + 8); halfSteps++) {
      assert.equal(copies.length, 1);
      copies[0]!.onProgress(false);
      wait(STEP_MS / 2);
    }
    assert.deepEqual([served().sort(), others], [members, [1]]);
  });

  it('repeats only the announcement, with the time that is left', () => {
    const { tree, sent, leaves, wait } = setUpAuthor();
    wait(100);
    assert.ok(tree.findOwn(message.slice())!.announce(leaves[0]!));
    assert.equal((sent('announce').at(-1)!.frame as Announce).deadlineMs, 3 * STEP_MS - 100);
    assert.ok(!tree.findOwn(message)!.announce('unknown'));
  });

  it('uses no tree for a fifth message in a view, or if it does not lead', () => {
    const { tree, outgoing } = setUpAuthor();
    assert.deepEqual(
      [1, 2, 3, 4].map((byte) => tree.broadcast({ ...outgoing, message: Uint8Array.of(byte) })),
      [true, true, true, false],
    );
    tree.onView(1n, 1, ['next']);
    assert.ok(!tree.broadcast(outgoing));
  });
});
