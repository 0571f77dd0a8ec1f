import { batch, computed, signal } from '@preact/signals';
import { sleep } from '#api/client/abort.ts';
import { isProxyOutage } from '#api/client/errors.ts';
import { subscribe } from '#api/client/subscribe.ts';
import { type BlockSummary, listBlocks } from '#api/routes/blocks.ts';
import { getNodeHistory } from '#api/routes/diagnostics.ts';
import type { EventName, LiveEvent, NodeEvent } from '#api/routes/events.ts';
import { getHealth, type Health } from '#api/routes/node.ts';
import { setTokenName, tokenName } from '#api/text/amounts.ts';
import { hasRule } from '#chain/governance/versions.ts';
import type { CodedError } from '#runtime/errors.ts';
import { api } from './api.ts';
import { refreshBlocks } from './blocks.ts';
import { assessFreshness, type Connection, type Freshness, isOverdue } from './freshness.ts';
import { labelLoader } from './labels.ts';
import { Query } from './query.ts';
import { refreshCount, summaryCount } from './refresh.ts';
import { mergeSamples, type Sample, toSample } from './samples.ts';
import { usageLoader } from './usage.ts';

export { refreshCount, summaryCount };

/** Minimum time between two refreshes of the blocks, and therefore of the views. */
const REFRESH_MS = 900;
/** Names, powers and summaries of the chain change slowly. */
const SUMMARY_MS = 15_000;
const RESUBSCRIBE_MS = 2_000;
const TICK_MS = 500;
/** The node sends an event every second. Shorter gaps, such as a restart of the rpc actor, are not shown. */
const SILENCE_MS = 4_000;

/** False on a public node, and null until the node has responded. */
export const hasDiagnostics = signal<boolean | null>(null);
export const health = signal<Health | null>(null);
export const addressPrefix = computed(() => health.value?.address_prefix);
/** The token's name. It is empty until the node has responded, so that no other name is shown first. */
export const token = signal('');
health.subscribe((latest) => {
  if (latest === null) return;
  setTokenName(latest.token);
  token.value = tokenName();
});
/** Whether the chain accepts what a wallet signs. */
export const acceptsWallets = signal(false);
/** Whether `node` events arrive, or a public node answers its polls. */
export const connection = signal<Connection>('opening');
/** Why the node refuses live events; null if it sends them or does not respond. */
export const refusal = signal<string | null>(null);
/** Null until the node has named its network. */
export const networkId = computed(() => health.value?.network_id ?? null);
/** The latest `node` event. */
export const node = signal<NodeEvent | null>(null);
/** Samples of the last two minutes, oldest first. */
export const samples = signal<readonly Sample[]>([]);
/** Recent blocks, newest first. */
export const blocks = signal<readonly BlockSummary[]>([]);
/** Whether the height has stood still for longer than on a running chain. */
const isBlockOverdue = signal(false);
const assessed = computed(() => JSON.stringify(assessFreshness(connection.value, health.value, isBlockOverdue.value)));
/** The one answer to whether the page shows the present. It changes only with its content, not with each event. */
export const freshness = computed((): Freshness => JSON.parse(assessed.value));
/** Current time by the node's clock, which also dates the blocks. */
export const nowMs = signal(Date.now());

/** How far the browser's clock is ahead of the node's. */
let clockOffsetMs = 0;
/** The latest height that an event reported. */
let tip = 0;
let nextRefreshMs = 0;
let nextSummaryMs = 0;
let nextPollMs = 0;
let lastEventMs = 0;
/** When the node last reported another height. */
let lastHeightMs = 0;
let subscriptions = new AbortController();

const blockLoader = new Query(
  async () => {
    await new Promise((resolve) => setTimeout(resolve, nextRefreshMs - performance.now()));
    nextRefreshMs = performance.now() + REFRESH_MS;
    const fetchLatest = async (count: number) => (await api.call(listBlocks, { per_page: count })).blocks;
    return refreshBlocks(blocks.value, tip, fetchLatest);
  },
  ({ value, error }) => {
    if (value === undefined || error !== undefined) return;
    batch(() => {
      blocks.value = value;
      refreshCount.value++;
    });
  },
);

const historyLoader = new Query(
  () => api.call(getNodeHistory),
  ({ value }) => {
    samples.value = mergeSamples(samples.value, value?.samples ?? []);
  },
);

const healthLoader = new Query(
  () => api.call(getHealth),
  ({ value, error }) => {
    if (value === undefined || error !== undefined) return;
    const { diagnostics = true } = value;
    onHealth(value);
    if (!diagnostics) onContact();
    if (hasDiagnostics.value === diagnostics) return;
    hasDiagnostics.value = diagnostics;
    resubscribe();
  },
);

/** Whether the chain has halted, and waits for this validator. */
export function isSilent(address: string): boolean {
  return freshness.value.silent.includes(address);
}

/** Follows the node for as long as the page is open. */
export function follow(): void {
  void healthLoader.refresh();
  void blockLoader.refresh();
  refreshSummariesIfDue();
  lastEventMs = performance.now();
  document.addEventListener('visibilitychange', resubscribe);
  setInterval(onTick, TICK_MS);
}

/** A hidden tab loads nothing and holds no connection, because a browser opens only six to a host for all its tabs. */
function resubscribe(): void {
  subscriptions.abort();
  if (document.hidden) return;
  subscriptions = new AbortController();
  lastEventMs = performance.now();
  // A public node is polled, so that visitors use up none of its subscriptions.
  if (!hasDiagnostics.value) return;
  // Blocks have a subscription of their own, which goes on if the node refuses its diagnostics.
  void listen(['block'], subscriptions.signal);
  void listen(['actor', 'node'], subscriptions.signal);
  void blockLoader.refresh();
  void historyLoader.refresh();
}

function refreshSummariesIfDue(): void {
  if (performance.now() < nextSummaryMs) return;
  nextSummaryMs = performance.now() + SUMMARY_MS;
  summaryCount.value++;
  void labelLoader.refresh();
  void usageLoader.refresh();
}

function onTick(): void {
  if (document.hidden) return;
  nowMs.value = Date.now() - clockOffsetMs;
  if (performance.now() - lastEventMs > SILENCE_MS) connection.value = 'disconnected';
  refreshSummariesIfDue();
  // Without live events, the page polls.
  if ((hasDiagnostics.value && connection.value !== 'disconnected') || performance.now() < nextPollMs) return;
  nextPollMs = performance.now() + REFRESH_MS;
  void healthLoader.refresh();
}

/** The client resumes a subscription through an outage. One that the node refuses is requested again. */
async function listen(events: readonly EventName[], signal: AbortSignal): Promise<void> {
  const isDiagnostic = events.includes('node');
  // A busy node's refusal counts as an outage, and the page must show it soon. Diagnostics have nothing to resume.
  const maxOutageMs = isDiagnostic ? SILENCE_MS / 2 : undefined;
  while (!signal.aborted) {
    try {
      for await (const event of subscribe(api, { events, maxOutageMs, signal })) onEvent(event);
    } catch (thrown) {
      const error = thrown as CodedError;
      if (isDiagnostic) refusal.value = error.data?.status === undefined || isProxyOutage(error) ? null : error.message;
      await sleep(RESUBSCRIBE_MS, signal).catch(() => undefined);
    }
  }
}

function onEvent(event: LiveEvent): void {
  if (event.event === 'node') batch(() => onNodeEvent(event));
  if (event.event === 'actor') onActorEvent(event);
  if (event.event === 'block') onHeight(event.height);
}

function onHeight(height: number): void {
  tip = height;
  void blockLoader.refresh();
}

function onContact(): void {
  if (connection.value === 'disconnected') {
    // Whatever failed or changed meanwhile is loaded again, also if no block follows.
    nextSummaryMs = 0;
    void blockLoader.refresh();
  }
  connection.value = 'open';
  refusal.value = null;
  lastEventMs = performance.now();
}

function onHealth(latest: Health): void {
  if (latest.height !== health.value?.height) lastHeightMs = performance.now();
  batch(() => {
    health.value = latest;
    isBlockOverdue.value = isOverdue(latest, performance.now() - lastHeightMs);
  });
  // A node that is not ready may omit the version.
  if (latest.protocol_version !== undefined) acceptsWallets.value = hasRule(latest.protocol_version, 'signedText');
  // After a rollback, the subscription to blocks waits for a height that is far ahead.
  const { height } = latest;
  if (height >= 0 && height !== blocks.value[0]?.height && height !== tip) onHeight(height);
}

function onNodeEvent(event: NodeEvent): void {
  if (connection.value === 'disconnected') void historyLoader.refresh();
  onContact();
  onHealth(event.health);
  clockOffsetMs = Date.now() - event.time_ms;
  // The list is empty when the supervisor did not respond in time.
  const actors = event.actors.length > 0 ? event.actors : (node.value?.actors ?? []);
  node.value = { ...event, actors };
  samples.value = mergeSamples(samples.value, [toSample(event)]);
}

/** Shows a crash immediately. Its details follow with the next `node` event. */
function onActorEvent({ name, phase, restarts }: Extract<LiveEvent, { event: 'actor' }>): void {
  if (node.value === null) return;
  const actors = node.value.actors.map((one) => (one.name === name ? { ...one, phase, restarts } : one));
  node.value = { ...node.value, actors };
}
