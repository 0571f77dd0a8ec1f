import { type ActorStats, listCrashes } from '#api/routes/diagnostics.ts';
import type { NodeEvent } from '#api/routes/events.ts';
import { Title } from '../../components/frame/title.tsx';
import { List } from '../../components/results/list.tsx';
import { Loading, QueryResult } from '../../components/results/query-result.tsx';
import { Table } from '../../components/table.tsx';
import { Time } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { listOf } from '../../data/lists/use-list.ts';
import { freshness, node, nowMs, samples } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
import { SPAN_MS, toPoints } from '../../data/samples.ts';
import { cpuPath, listOutages } from '../../data/timeline.ts';
import {
  formatAge,
  formatBytes,
  formatDuration,
  formatNumber,
  formatPercent,
  orUnknown,
  UNKNOWN,
} from '../../text/format.ts';

/** What happens when the actors of a group crash repeatedly. */
const GROUP_POLICIES: Readonly<Record<string, string>> = {
  chain: 'Restarted within a second. Repeated crashes stop the node.',
  api: 'Backs off after repeated crashes. The validator keeps running.',
  observation: 'Backs off after repeated crashes. The validator keeps running.',
  servicer: 'Backs off after repeated crashes. The node keeps running.',
  extension: 'Backs off after repeated crashes. The node keeps running.',
  gateway: 'Backs off after repeated crashes. The node keeps running.',
};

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
  const isKnown = freshness.value.state !== 'disconnected';
  const running = actors.filter(({ phase }) => phase === 'running').length;
  const cpu = actors.reduce((sum, one) => sum + (one.cpu ?? 0), 0);
  return (
    <dl class="totals">
      <Total name="Running" value={isKnown ? `${running} of ${actors.length}` : UNKNOWN} />
      <Total name="Restarts" value={formatNumber(restartsOf(event))} />
      <Total name="CPU" value={isKnown ? formatPercent(cpu) : UNKNOWN} />
      <Total name="Memory" value={orUnknown(isKnown ? memory_bytes : null, formatBytes)} />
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
  const groups = new Map<string, ActorStats[]>();
  for (const actor of event.actors) groups.set(actor.group, [...(groups.get(actor.group) ?? []), actor]);
  return (
    <div class="scroll">
      <table class="actors">
        <thead>
          <tr>
            <th>Actor</th>
            <th class="timeline">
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
                {group} <span class="soft">{GROUP_POLICIES[group.split(':')[0]!] ?? ''}</span>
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

function ActorRow({ actor, now }: { actor: ActorStats; now: number }) {
  const { name, phase, restarts, uptime_s, mailbox, delay_ms, cpu, memory_bytes } = actor;
  const isUp = phase === 'running';
  return (
    <tr class={isUp ? 'up' : 'down'}>
      <th scope="row">
        <i class="indicator" aria-hidden="true" />
        {name} <span class={isUp ? 'hidden' : 'tag down'}>{phase}</span>
        <LastCrash actor={actor} />
      </th>
      <td class="timeline">
        <Timeline actor={actor} now={now} />
      </td>
      <td class="end number">{orUnknown(cpu, formatPercent)}</td>
      <td class="end wide number">{orUnknown(delay_ms, formatDuration)}</td>
      <td class="end wide number">{orUnknown(mailbox, formatNumber)}</td>
      <td class="end wide number">{orUnknown(memory_bytes, formatBytes)}</td>
      <td class="end number">{formatNumber(restarts)}</td>
      <td class="end wide number">{uptime_s === null ? UNKNOWN : formatDuration(uptime_s * 1_000)}</td>
    </tr>
  );
}

/** The cause of the last crash or requested restart. */
function LastCrash({ actor: { phase, last_death: crash, recovery_ms } }: { actor: ActorStats }) {
  if (crash === null) return null;
  const atMs = Date.parse(crash.time);
  const recovery = phase === 'running' && recovery_ms !== null ? `, recovered in ${formatDuration(recovery_ms)}` : '';
  return (
    <small class="soft">
      <Cause code={crash.code} report={crash.report} /> {formatAge(atMs, nowMs.value)}
      {recovery}
    </small>
  );
}

function Cause({ code, report }: { code: string; report: string | null }) {
  const words = code.split(/(?<=_)/).flatMap((word, index) => [word, <wbr key={index} />]);
  return <span class="cause">{report === null ? words : <a href={toHref('crash', report)}>{words}</a>}</span>;
}

/** Minimum width of an outage, so that it stays visible. */
const MIN_OUTAGE_MS = 900;

function Timeline({ actor, now }: { actor: ActorStats; now: number }) {
  const left = now - SPAN_MS;
  return (
    <svg viewBox={`0 0 ${SPAN_MS} 1`} preserveAspectRatio="none" aria-hidden="true">
      <path
        class="cpu"
        d={cpuPath(
          toPoints(samples.value, ({ cpu }) => cpu[actor.name] ?? null),
          now,
        )}
      />
      {listOutages(actor, now).map(({ fromMs, toMs, reason }) => (
        <rect
          key={fromMs}
          class="outage"
          x={fromMs - left}
          y={0}
          width={Math.max(MIN_OUTAGE_MS, (toMs ?? now) - fromMs)}
          height={1}
        >
          <title>{reason}</title>
        </rect>
      ))}
    </svg>
  );
}

function Crashes({ event }: { event: NodeEvent | null }) {
  const hasRecentCrash = event?.actors.some(
    ({ last_death: crash }) => crash !== null && event.time_ms - Date.parse(crash.time) < REPORT_DELAY_MS,
  );
  const query = useQuery(listCrashes, undefined, hasRecentCrash ? event?.time_ms : restartsOf(event));
  return (
    <section>
      <header class="title">
        <h2>Crash reports</h2>
      </header>
      <QueryResult query={query} what="crash reports">
        {({ crashes }) => (
          <List list={listOf('crashes', crashes, ({ name }) => name)} what="crash reports">
            {(rows) => (
              <Table
                rows={rows}
                columns={[
                  { name: 'When', cell: ({ time }) => <Time atMs={Date.parse(time)} /> },
                  { name: 'Actor', cell: ({ actor }) => actor },
                  {
                    name: 'Cause',
                    cellClass: 'written',
                    cell: ({ name, code, message }) => (
                      <>
                        <Cause code={code} report={name} /> <span class="wide soft">{message}</span>
                      </>
                    ),
                  },
                ]}
                keyOf={({ name }) => name}
                empty="No crashes. A requested restart does not create a report."
                isPlain
              />
            )}
          </List>
        )}
      </QueryResult>
    </section>
  );
}
