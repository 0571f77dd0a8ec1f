import { useQuery } from '../data/api.ts';
import type { Figures, NodeEvent } from '../data/api-types.ts';
import { lifePath } from '../data/lifeline.ts';
import { node, nowMs, outages, samples } from '../data/live.ts';
import { toHref } from '../data/route.ts';
import { SPAN_MS, toPoints } from '../data/samples.ts';
import { Empty, Loading, QueryResult } from '../parts/query-result.tsx';
import { Title } from '../parts/title.tsx';
import { Time } from '../parts/values.tsx';
import {
  formatAge,
  formatBytes,
  formatCount,
  formatDuration,
  formatNumber,
  formatPercent,
  UNKNOWN,
} from '../text/format.ts';

/** What happens when the actors of a group crash repeatedly. */
const GROUP_POLICIES: Readonly<Record<string, string>> = {
  chain: 'Restarted within a second. Repeated crashes stop the node.',
  api: 'Backs off after repeated crashes. The validator keeps running.',
  observation: 'Backs off after repeated crashes. The validator keeps running.',
  servicer: 'Backs off after repeated crashes. The node keeps running.',
  gateway: 'Backs off after repeated crashes. The node keeps running.',
};

/** How long a crash is shown next to its actor. */
const NEWS_MS = 60_000;
/** A crash report is written and listed within this time of the crash. */
const REPORT_DELAY_MS = 5_000;

/** The state of the node's actors, as reported by the supervisor. */
export function Node() {
  const { value } = node;
  return (
    <>
      <section class="head">
        <div>
          <Title>Node</Title>
          <p class="soft lead">
            Each actor runs on its own thread, and a supervisor restarts it if it crashes. The graphs show CPU usage and
            restarts over the last two minutes.
          </p>
        </div>
        {value && <Totals event={value} />}
      </section>
      {value ? <Actors event={value} /> : <Loading what="actors" />}
      <Crashes event={value} />
    </>
  );
}

function restartsOf(event: NodeEvent | null): number {
  return (event?.actors ?? []).reduce((sum, { restarts }) => sum + restarts, 0);
}

function Totals({ event }: { event: NodeEvent }) {
  const { actors, memory_bytes, version } = event;
  const running = actors.filter(({ phase }) => phase === 'running').length;
  const cpu = actors.reduce((sum, one) => sum + (one.cpu ?? 0), 0);
  return (
    <dl class="totals">
      <Total name="Running" value={`${running} of ${actors.length}`} />
      <Total name="Restarts" value={formatNumber(restartsOf(event))} />
      <Total name="CPU" value={formatPercent(cpu)} />
      <Total name="Memory" value={memory_bytes === null ? UNKNOWN : formatBytes(memory_bytes)} />
      <Total name="Version" value={version} />
    </dl>
  );
}

function Total({ name, value }: { name: string; value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd class="number">{value}</dd>
    </div>
  );
}

function Actors({ event }: { event: NodeEvent }) {
  const groups = new Map<string, Figures[]>();
  for (const actor of event.actors) groups.set(actor.group, [...(groups.get(actor.group) ?? []), actor]);
  return (
    <div class="scroll">
      <table class="actors">
        <thead>
          <tr>
            <th>Actor</th>
            <th class="life">
              <span>
                <span>2 min ago</span> <span>now</span>
              </span>
            </th>
            <th class="end">CPU</th>
            <th class="end wide" title="Maximum event loop delay">
              Delay
            </th>
            <th class="end wide" title="Queued messages">
              Mailbox
            </th>
            <th class="end wide">Memory</th>
            <th class="end">Restarts</th>
            <th class="end wide">Uptime</th>
          </tr>
        </thead>
        {[...groups].map(([group, members]) => (
          <tbody key={group}>
            <tr class="group">
              <th colSpan={8} scope="rowgroup">
                {group} <span class="soft">{GROUP_POLICIES[group] ?? ''}</span>
              </th>
            </tr>
            {members.map((actor) => (
              <ActorRow key={actor.name} actor={actor} now={event.time_ms} />
            ))}
          </tbody>
        ))}
      </table>
    </div>
  );
}

function ActorRow({ actor, now }: { actor: Figures; now: number }) {
  const { name, phase, restarts, uptime_s, mailbox, delay_ms, cpu, memory_bytes } = actor;
  const isUp = phase === 'running';
  return (
    <tr class={isUp ? 'up' : 'down'}>
      <th scope="row">
        <i class="lamp" aria-hidden="true" />
        {name} <span class={isUp ? 'hidden' : 'tag down'}>{phase}</span>
        <LastDeath actor={actor} />
      </th>
      <td class="life">
        <Life name={name} now={now} />
      </td>
      <td class="end number">{cpu === null ? UNKNOWN : formatPercent(cpu)}</td>
      <td class="end wide number">{delay_ms === null ? UNKNOWN : formatDuration(delay_ms)}</td>
      <td class="end wide number">{mailbox === null ? UNKNOWN : formatNumber(mailbox)}</td>
      <td class="end wide number">{memory_bytes === null ? UNKNOWN : formatBytes(memory_bytes)}</td>
      <td class="end number">{formatNumber(restarts)}</td>
      <td class="end wide number">{uptime_s === null ? UNKNOWN : formatDuration(uptime_s * 1_000)}</td>
    </tr>
  );
}

/** The cause of a recent crash. */
function LastDeath({ actor: { phase, last_death: death, recovery_ms } }: { actor: Figures }) {
  if (death === null) return null;
  const atMs = Date.parse(death.time);
  if (phase === 'running' && nowMs.value - atMs > NEWS_MS) return null;
  const back = phase === 'running' && recovery_ms !== null ? `, recovered in ${formatDuration(recovery_ms)}` : '';
  return (
    <small class="soft">
      {death.report === null ? death.code : <a href={toHref('crash', death.report)}>{death.code}</a>}{' '}
      {formatAge(atMs, nowMs.value)}
      {back}
    </small>
  );
}

/** Minimum width of an outage, so that it stays visible. */
const LEAST_MS = 900;

function Life({ name, now }: { name: string; now: number }) {
  const left = now - SPAN_MS;
  return (
    <svg viewBox={`0 0 ${SPAN_MS} 1`} preserveAspectRatio="none" aria-hidden="true">
      <path
        class="work"
        d={lifePath(
          toPoints(samples.value, ({ cpu }) => cpu[name] ?? null),
          now,
        )}
      />
      {outages.value[name]?.map(({ fromMs, toMs, reason }) => (
        <rect
          key={fromMs}
          class="break"
          x={fromMs - left}
          y={0}
          width={Math.max(LEAST_MS, (toMs ?? now) - fromMs)}
          height={1}
        >
          <title>{reason}</title>
        </rect>
      ))}
    </svg>
  );
}

interface CrashesAnswer {
  readonly crashes: readonly {
    readonly name: string;
    readonly actor: string;
    readonly time: string;
    readonly code: string;
    readonly message: string;
  }[];
}

/** Reports shown here. Older ones are in the node's home directory. */
const REPORTS = 20;

function Crashes({ event }: { event: NodeEvent | null }) {
  const hasRecentCrash = event?.actors.some(
    ({ last_death: death }) => death !== null && event.time_ms - Date.parse(death.time) < REPORT_DELAY_MS,
  );
  const answer = useQuery<CrashesAnswer>(
    'v1/node/crashes',
    undefined,
    hasRecentCrash ? event?.time_ms : restartsOf(event),
  );
  return (
    <section>
      <header class="title">
        <h2>Crash reports</h2>
      </header>
      <QueryResult answer={answer} what="crash reports">
        {({ crashes }) =>
          crashes.length === 0 ? (
            <Empty>No crashes. A requested restart does not create a report.</Empty>
          ) : (
            <div class="scroll">
              <table>
                <thead>
                  <tr>
                    <th>When</th>
                    <th>Actor</th>
                    <th>Cause</th>
                  </tr>
                </thead>
                <tbody>
                  {crashes.slice(0, REPORTS).map(({ name, actor, time, code, message }) => (
                    <tr key={name}>
                      <td>
                        <Time atMs={Date.parse(time)} />
                      </td>
                      <td>{actor}</td>
                      <td class="written">
                        <a href={toHref('crash', name)}>{code}</a> <span class="wide soft">{message}</span>
                      </td>
                    </tr>
                  ))}
                </tbody>
              </table>
              {crashes.length > REPORTS && (
                <p class="soft">
                  {formatCount(crashes.length - REPORTS, 'older report')} in the node's <code>crashes</code> directory.
                </p>
              )}
            </div>
          )
        }
      </QueryResult>
    </section>
  );
}
