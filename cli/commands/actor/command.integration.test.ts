import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, before, beforeEach, describe, it } from 'node:test';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { type AdminTarget, serveAdmin } from '#nodes/admin.ts';
import { CodedError } from '#runtime/errors.ts';
import type { ControlServer } from '#runtime/io/control-socket.ts';
import type { ActorStatus, Fault } from '#runtime/supervision/child-spec.ts';
import type { CrashReport } from '#runtime/supervision/records/crash-report.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo } from '#test/support/command.ts';
import { runCommand } from '../../testing/in-process.ts';

const directory = temporaryDirectory();

const actor = (...parameters: string[]) => runCommand('actor', ...parameters);

function makeHome(): HomeLayout {
  const layout = homeLayout(temporaryDirectory());
  for (const scratch of [layout.run, layout.crashes, layout.deadLetters]) mkdirSync(scratch, { recursive: true });
  writeFileSync(layout.config, '{}');
  return layout;
}

const ALIVE: ActorStatus = {
  name: 'persistence',
  group: 'core',
  dependents: ['utility'],
  phase: 'running',
  up: true,
  incarnation: 1,
  restarts: 0,
  uptime_ms: 65_000,
  recovery_ms: null,
  lastDeath: null,
  silent_ms: 4,
  cpu_s: 1.25,
  heap_bytes: 34e6,
  live_heap_bytes: null,
  external_bytes: 1.2e6,
  delay_ms: 2,
  waiting: 0,
};

/** A fake supervisor, which restarts a killed actor after a moment. */
class StandIn implements AdminTarget {
  readonly requests: string[] = [];
  #actors: ActorStatus[] = [
    ALIVE,
    { ...ALIVE, name: 'utility', dependents: [] },
    { ...ALIVE, name: 'rpc', group: 'edge', dependents: [], slow_handler: { name: 'work', waited_ms: 45_000 } },
  ];

  status(): ActorStatus[] {
    return this.#actors;
  }

  async kill(name: string, by: Fault = 'terminate'): Promise<void> {
    this.requests.push(`kill ${name} ${by}`);
    const death = { at_ms: 0, code: 'ACTOR_EXITED', message: 'exit code 7', selfInflicted: true, report: 'r.json' };
    // An actor that exits is not restarted.
    const phase = by === 'exit' ? ('ended' as const) : ('waiting' as const);
    this.#set(name, { up: false, phase, lastDeath: death });
    if (by !== 'exit') setTimeout(() => this.#replace(name), 300);
  }

  async profile(): Promise<never> {
    throw new Error('A stand-in has no thread.');
  }

  async restart(name: string): Promise<void> {
    this.requests.push(`restart ${name}`);
    if (name === 'nobody') throw new CodedError('ACTOR_UNKNOWN', 'there is no actor nobody');
    this.#replace(name);
  }

  #replace(name: string): void {
    const { incarnation } = this.#actors.find((one) => one.name === name)!;
    this.#set(name, {
      up: true,
      phase: 'running',
      incarnation: incarnation + 1,
      restarts: incarnation,
      recovery_ms: 42,
    });
  }

  #set(name: string, change: Partial<ActorStatus>): void {
    this.#actors = this.#actors.map((one) => (one.name === name ? { ...one, ...change } : one));
  }
}

describe('potoroo actor, on a running node', () => {
  let node: StandIn;
  let server: ControlServer;
  let home: string;
  beforeEach(async () => {
    node = new StandIn();
    const layout = makeHome();
    home = layout.home;
    server = await serveAdmin(layout.adminSocket, node);
    writeFileSync(layout.nodeFile, JSON.stringify({ pid: 1, admin_socket: server.path }));
  });
  afterEach(() => server.close());

  it('lists the actors', async () => {
    const { code, stdout } = await potoroo('actor', 'list', '--home', home);
    assert.equal(code, 0);
    const lines = stdout.trimEnd().split('\n');
    assert.match(
      lines[0]!,
      /^actor +group +state +restarts +uptime +last crash +recovery +silent +CPU +heap +external$/,
    );
    assert.match(lines[1]!, /^persistence +core +running +0 +65\.0 s +- +- +4 ms +1\.3 s +34 MB +1\.2 MB$/);
    assert.equal(lines.at(-1), 'rpc: the handler work has been waiting for 45.0 s');
    const [first] = JSON.parse((await actor('list', '--home', home, '--json')).stdout);
    assert.deepEqual(
      [first.name, first.state, first.last_death, first.heap_bytes],
      ['persistence', 'running', null, 34e6],
    );
  });

  it('shows which actors restart together', async () => {
    const { stdout } = await actor('tree', '--home', home);
    const expected = [
      'core',
      '├─ persistence: running',
      '│  └─ utility restarts with it',
      '└─ utility: running',
      'edge',
      '└─ rpc: running',
    ];
    assert.deepEqual(stdout.trimEnd().split('\n').slice(0, 6), expected);
  });

  it('kills an actor and waits until it is ready again', async () => {
    const { code, stdout } = await actor('kill', 'rpc', '--by', 'loop', '--wait', '--home', home, '--json');
    assert.equal(code, 0);
    const { after_ms, ...rest } = JSON.parse(stdout);
    assert.deepEqual(rest, { actor: 'rpc', by: 'loop', incarnation: 2, recovery_ms: 42, code: 'ACTOR_EXITED' });
    assert.ok(after_ms >= 250);
    const told = await actor('kill', 'rpc', '--wait', '--home', home);
    assert.match(
      told.stdout,
      /was killed by terminate \(ACTOR_EXITED: exit code 7\)\nincarnation 3 is running .* 42 ms after the crash\n/,
    );
    assert.deepEqual(node.requests, ['kill rpc loop', 'kill rpc terminate']);
  });

  it('does not wait for an actor that will not restart', async () => {
    const { code, stderr } = await actor('kill', 'utility', '--by', 'exit', '--wait', '--home', home);
    assert.equal(code, 1);
    assert.match(stderr, /^error ACTOR_NOT_RECOVERED: utility is ended in incarnation 1, last crash ACTOR_EXITED/);
  });

  it('restarts an actor', async () => {
    const { stdout } = await actor('restart', 'persistence', '--home', home, '--json');
    assert.deepEqual(JSON.parse(stdout), { actor: 'persistence', incarnation: 2 });
    assert.deepEqual(node.requests, ['restart persistence']);
  });

  it('forwards the errors of the node', async () => {
    assert.match(
      (await actor('kill', 'nobody', '--home', home)).stderr,
      /^error ACTOR_UNKNOWN: .*persistence, utility, rpc/,
    );
    assert.match((await actor('restart', 'nobody', '--home', home)).stderr, /^error ACTOR_UNKNOWN: .*restart the node/);
    assert.deepEqual(node.requests, ['restart nobody']);
  });
});

describe('potoroo actor, without a node', () => {
  it('asks which node to use', async () => {
    for (const wrong of [
      ['list', '--home', 'x', '--node', '1'],
      ['list', '--node', '0'],
      ['kill', 'x', '--by', 'magic'],
    ]) {
      const { code, stderr } = await actor(...wrong);
      assert.equal(code, 2, stderr);
      assert.match(stderr, /^error USAGE: /);
    }
    assert.match((await actor('list', '--home', join(directory, 'absent'))).stderr, /^error HOME_MISSING: /);
    assert.match((await actor('list', '--node', '1', '--dir', directory)).stderr, /^error LOCALNET_MISSING: /);
  });

  it('explains how to start the node', async () => {
    const { home, nodeFile } = makeHome();
    assert.match((await actor('list', '--home', home)).stderr, /^error NODE_NOT_RUNNING: .*potoroo start --home/);
    // A killed node leaves this file behind.
    writeFileSync(nodeFile, JSON.stringify({ admin_socket: join(home, 'run', 'admin.sock') }));
    assert.match((await actor('tree', '--home', home)).stderr, /^error NODE_NOT_RUNNING: /);
    writeFileSync(nodeFile, 'damaged');
    assert.match((await actor('restart', 'rpc', '--home', home)).stderr, /^error NODE_NOT_RUNNING: /);
  });
});

const REPORT: CrashReport = {
  version: 1,
  time: '2026-01-02T03:04:05.006Z',
  software: '0.1.0',
  actor: 'consensus',
  incarnation: 3,
  reason: { code: 'ACTOR_STALLED', message: 'silent for 5 s\u001b[31m', data: { stall_ms: 5_000 } },
  stack: 'Error: x\n    at y (z.ts:1:2)',
  lived_ms: 12_345,
  silent_ms: 5_010,
  cpu_s: 3.21,
  memory: { heap_bytes: 34e6, heap_limit_bytes: 1_074e6, external_bytes: 2e6, process_rss_bytes: 300e6 },
  blamed: 'ask commit from utility',
  messages: [{ at: '2026-01-02T03:04:00.000Z', from: 'p2p', message: 'tell vote', inHand: true }],
  decision: 'restarted immediately',
};
const OLDEST = { ...REPORT, time: '2026-01-01T00:00:00.000Z', actor: 'rpc', incarnation: 1 };
const LETTER = {
  version: 1,
  id: 'abc',
  time: '2026-01-02T03:04:05.006Z',
  actor: 'utility',
  from: 'rpc',
  message: 'ask submit',
  deaths: [{ time: '2026-01-02T03:04:04.000Z', code: 'ACTOR_TRAPPED' }],
  body: 'gaE=',
  text: '{"a":1}',
};

describe('potoroo actor, on the files of a node that may be stopped', () => {
  const layout = makeHome();
  const { home } = layout;
  before(() => {
    const put = (name: string, value: unknown): void =>
      writeFileSync(join(layout.crashes, name), typeof value === 'string' ? value : JSON.stringify(value));
    put('a-consensus-3.json', REPORT);
    put('b-consensus-4.json', { ...REPORT, time: '2026-01-03T00:00:00.000Z', incarnation: 4, stack: '', messages: [] });
    put('c-rpc-1.json', OLDEST);
    put('cut.json', '{"version":1');
    put('later.json', { ...REPORT, version: 2 });
    put('half.json.1.new', '');
    writeFileSync(join(layout.deadLetters, 'abc.json'), JSON.stringify(LETTER));
    writeFileSync(join(layout.deadLetters, 'bad.json'), 'null');
  });

  it('lists crash reports, newest first, and names unreadable ones', async () => {
    const { code, stdout, stderr } = await actor('report', '--home', home);
    assert.equal(code, 0);
    const ids = stdout
      .trimEnd()
      .split('\n')
      .slice(1)
      .map((line) => line.split(' ').at(-1));
    assert.deepEqual(ids, ['b-consensus-4', 'a-consensus-3', 'c-rpc-1']);
    const warnings = stderr.trimEnd().split('\n');
    assert.equal(warnings.length, 2, stderr);
    for (const line of warnings)
      assert.match(line, /^warning REPORT_UNREADABLE: .*(cut|later)\.json is damaged or from another/);
    const [first] = JSON.parse((await actor('report', '--home', home, '--json')).stdout);
    assert.deepEqual([first.id, first.actor, first.code], ['b-consensus-4', 'consensus', 'ACTOR_STALLED']);
  });

  it('shows the newest report of an actor, or a specific one', async () => {
    assert.match((await actor('report', 'consensus', '--home', home)).stdout, /^actor +consensus, incarnation 4/);
    const { stdout } = await actor('report', '--id', 'a-consensus-3.json', '--home', home);
    for (const part of [
      /^reason +ACTOR_STALLED: silent for 5 s\\u001b\[31m$/m,
      /^memory +heap 34 MB of 1074 MB, external 2\.0 MB, process 300 MB$/m,
      /^ +2026-01-02T03:04:00\.000Z {2}p2p {2}tell vote {2}in progress$/m,
      /^ {2}at y \(z\.ts:1:2\)$/m,
      /^decision +restarted immediately$/m,
    ]) {
      assert.match(stdout, part);
    }
    const json = JSON.parse((await actor('report', 'rpc', '--home', home, '--json')).stdout);
    assert.deepEqual(json, { ...OLDEST, id: 'c-rpc-1' });
  });

  it('rejects a report that is missing, corrupt, or outside the directory', async () => {
    for (const [wanted, code] of [
      [['report', 'signer'], 'REPORT_MISSING'],
      [['report', '--id', '../config'], 'REPORT_MISSING'],
      [['report', '--id', 'cut'], 'REPORT_UNREADABLE'],
      [['dead-letters', 'xyz'], 'REPORT_MISSING'],
      [['dead-letters', 'bad'], 'REPORT_UNREADABLE'],
    ] as const) {
      const { code: exit, stderr, stdout } = await actor(...wanted, '--home', home);
      assert.deepEqual([exit, stdout], [1, '']);
      assert.match(stderr, new RegExp(`^error ${code}: `, 'm'));
    }
    const empty = await actor('report', '--home', makeHome().home);
    assert.deepEqual([empty.code, empty.stdout, empty.stderr], [0, 'no crash reports\n', '']);
  });

  it('lists and shows dead letters', async () => {
    const { stdout, stderr } = await actor('dead-letters', '--home', home);
    assert.match(stdout, /\n2026-01-02T03:04:05\.006Z +utility +rpc +ask submit +ACTOR_TRAPPED +abc\n$/);
    assert.match(stderr, /^warning REPORT_UNREADABLE: .*bad\.json/);
    const shown = (await actor('dead-letters', 'abc', '--home', home)).stdout;
    assert.match(shown, /^message +ask submit, from rpc to utility$/m);
    assert.match(shown, /^body\n {2}\{"a":1\}$/m);
    assert.deepEqual(JSON.parse((await actor('dead-letters', 'abc', '--home', home, '--json')).stdout), LETTER);
  });
});
