import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { gatewayConfigSchema } from './config.ts';
import { Settings } from './core/settings.ts';
import { Delivery } from './delivery.ts';
import { gatewayError } from './errors.ts';
import { type Action, next } from './next-action.ts';
import type { RelayResult } from './relay-call.ts';
import { type Backend, FALLBACK, isSeat, type Seat } from './route-picker.ts';
import { ChainTracker } from './tracker/core/chain-tracker.ts';
import { listUntrackedCalls } from './untracked-calls.ts';

const SERVICE = '0021';
const SETTINGS = new Settings(gatewayConfigSchema.parse({})).service(SERVICE);
const RESULT: RelayResult = { servicer: 'a', response: { status: 200, headers: [], body: new Uint8Array() } };
const SEATS = ['a', 'b', 'c'].map(
  (address) => ({ address, owner: address, route: { session: { session_height: 1n } } }) as Seat,
);
const FALLBACK_URL = { address: FALLBACK, owner: FALLBACK } as Backend;
const WRITE = { id: 1, method: 'eth_sendRawTransaction' };
const READ = { id: 2, method: 'eth_getBalance' };

/** How a try can end: whether the backend may have run it, and the events that are reported for it. */
const OUTCOMES: Record<string, readonly [mayHaveRun: boolean, report: (one: Delivery, backend: Backend) => void]> = {
  skipped: [false, (one, backend) => one.onSkip(backend)],
  unreachable: [false, (one, backend) => fail(one, backend, 'HTTP_UNREACHABLE', false)],
  'cannot stream': [false, (one, backend) => fail(one, backend, 'RELAY_STREAMS_UNSUPPORTED', false)],
  'session rejected': [false, (one, backend) => fail(one, backend, 'RELAY_SESSION_OVER', false)],
  'budget spent': [false, (one) => one.onError(gatewayError('GATEWAY_BUDGET_SPENT'))],
  'transaction refused': [false, (one) => takeFault(one)],
  timeout: [true, (one, backend) => fail(one, backend, 'HTTP_TIMEOUT', true)],
  'gateway full': [true, (one, backend) => fail(one, backend, 'GATEWAY_FULL', true)],
  'session rejected too late': [true, (one, backend) => fail(one, backend, 'RELAY_SESSION_OVER', true)],
  'batch refused': [true, (one) => one.onResponse()],
  'error page': [true, afterResponse(takeFault)],
  'opaque answer': [true, afterResponse((one) => one.onOpaqueAnswer(RESULT))],
  'reads stay open': [true, afterResponse((one) => one.onAnswer(one.open, []))],
  'reads lack a block': [true, afterResponse(lackBlock)],
};

const REQUESTS: readonly (readonly [name: string, body: unknown, sendsAfterRun: boolean])[] = [
  ['a transaction', WRITE, false],
  ['a notification', { method: WRITE.method }, false],
  ['a body that is not JSON-RPC', { action: 'send' }, false],
  ['a batch of writes', [WRITE, { ...WRITE, id: 3 }], false],
  ['a batch of a write and a read', [WRITE, READ], true],
];

for (const [name, body, sendsAfterRun] of REQUESTS) {
  test(`no state resends a write that may have run: ${name}`, () => {
    const before = new Set<string>();
    let hasSentAfterRun = false;
    explore(body, ({ delivery, mayHaveRun, history }, action) => {
      assert.notEqual(action.type, 'hedge', history);
      if (!mayHaveRun) before.add(nameOf(action));
      if (!mayHaveRun || !isSending(action)) return;
      hasSentAfterRun = true;
      // The request goes out as it was written if it has a write, or if no call is open.
      assert.ok(!delivery.hasWrite && delivery.open.length > 0, history);
      for (const { call } of delivery.open) assert.equal(call.method, READ.method, history);
    });
    assert.equal(hasSentAfterRun, sendsAfterRun);
    assert.deepEqual(
      [...before].sort(),
      ['done', 'fallback post', 'fallback url', 'try', 'wait seats', 'wait second-opinion', 'wait session'],
      'a write that has not run is retried in every way',
    );
  });
}

test('a read that may have run is hedged, retried, sent to the fallback URL, and waits for its block', () => {
  const after = new Set<string>();
  explore(READ, ({ mayHaveRun }, action) => {
    if (mayHaveRun) after.add(nameOf(action));
  });
  for (const name of ['hedge', 'try', 'fallback url', 'wait block']) assert.ok(after.has(name), name);
});

interface State {
  readonly delivery: Delivery;
  /** What really happened, whatever the delivery has recorded. */
  mayHaveRun: boolean;
  history: string;
}

type Step = (state: State) => void;

/** Visits each state that the actions of `next` and any outcomes lead to, before and after the servicers' deadline. */
function explore(body: unknown, visit: (state: State, action: Action) => void): void {
  const headers = [{ name: 'accept', value: 'text/event-stream' }];
  const request = parseRequest({ method: 'POST', path: '/', headers, body: Buffer.from(JSON.stringify(body)) });
  const settings = { ...SETTINGS, hedge: true, fallback_url: 'http://fallback.invalid' };
  const tracker = new ChainTracker();
  const seen = new Set<string>();
  const paths: Step[][] = [[]];
  for (const path of paths) {
    const delivery = new Delivery({ application: '', service: SERVICE, request }, settings, 0);
    delivery.onSeats(SEATS);
    delivery.onTracked(listUntrackedCalls(delivery, tracker), undefined);
    const state = { delivery, mayHaveRun: false, history: 'start' };
    for (const step of path) step(state);
    const key = keyOf(state);
    if (seen.has(key)) continue;
    seen.add(key);
    for (const nowMs of [0, delivery.servicersUntilMs]) {
      const action = next(delivery, nowMs);
      visit(state, action);
      for (const step of listSteps(delivery, action)) paths.push([...path, step]);
    }
  }
}

/** States that differ only in their servicers' names, or in counts that are far from a limit, count as one. */
function keyOf({ delivery: one, mayHaveRun }: State): string {
  return JSON.stringify([
    [mayHaveRun, one.stage, one.mayBeDone, one.isAnswered, one.isFinished],
    [one.tried.length, one.tried.every(isSeat), one.triesInPass, one.pass > 0, one.seats.length],
    [one.rejections.size > 0, one.withoutStreams && one.withoutStreams.size > 0],
    one.calls.map(({ isSettled, isLacking }) => [isSettled, isLacking]),
  ]);
}

/** Every way in which the dispatcher can report an action. */
function listSteps(delivery: Delivery, action: Action): Step[] {
  const step =
    (report: (one: Delivery) => void): Step =>
    (state) => {
      state.history += `, ${nameOf(action)}`;
      report(state.delivery);
    };
  if (action.type === 'done') return [];
  if (action.type === 'fallback' && action.to === 'post') return [step((one) => one.onStreamsGivenUp())];
  if (action.type === 'fallback') return listTries(FALLBACK_URL, (one) => one.onFallbackTried(one.open));
  if (action.type !== 'wait') {
    const seat = delivery.seats.find((one) => !delivery.tried.includes(one));
    return [step((one) => one.onNoServicer()), ...(seat ? listTries(seat, (one) => one.onServicerTried()) : [])];
  }
  if (action.until === 'seats') return [step((one) => one.onSeats(SEATS)), step((one) => one.onNoSession())];
  if (action.until === 'session') return [step((one) => one.onSessionAwaited())];
  if (action.until === 'block') return [step((one) => one.onBlockAwaited(one.open))];
  return [step((one) => one.onSecondOpinion(false)), step((one) => one.onSecondOpinion(true))];
}

function listTries(backend: Backend, end: (one: Delivery) => void): Step[] {
  return Object.entries(OUTCOMES).map(([name, [mayHaveRun, report]]) => (state) => {
    const { delivery } = state;
    state.history += `, ${backend.address}: ${name}`;
    state.mayHaveRun ||= mayHaveRun;
    delivery.onTry(backend);
    report(delivery, backend);
    if (delivery.error === undefined) end(delivery);
  });
}

function fail(one: Delivery, backend: Backend, reason: string, mayBeDone: boolean): void {
  one.onFailure(backend, { reason, mayBeDone });
  if (reason === 'RELAY_SESSION_OVER' && isSeat(backend)) one.onSessionRejected(backend);
  one.onNoAnswer();
}

function takeFault(one: Delivery): void {
  one.onFault('BACKEND_REFUSED');
  one.onPoorResult(RESULT);
  one.onNoAnswer();
}

function lackBlock(one: Delivery): void {
  one.onAnswer(one.open, []);
  for (const call of one.open) call.noteDenial();
}

function afterResponse(report: (one: Delivery) => void): (one: Delivery) => void {
  return (one) => {
    one.onResponse();
    report(one);
  };
}

function isSending(action: Action): boolean {
  return action.type === 'fallback' ? action.to !== 'post' : action.type === 'try' || action.type === 'hedge';
}

function nameOf(action: Action): string {
  if (action.type === 'wait') return `wait ${action.until}`;
  return action.type === 'fallback' ? `fallback ${action.to}` : action.type;
}
