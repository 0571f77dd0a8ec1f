import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import type { Counter } from '#runtime/metrics/plain-metrics.ts';
import type { TreeEvent } from '../core/tree/host.ts';
import type { BodySource } from '../protocol.ts';

/** The metrics of tree broadcasts and certificate references. */
export function treeMetrics(registry: Registry, dropped: Counter<'what'>) {
  const { counter, histogram } = metricFactory(registry, 'potoroo_p2p');
  const bodies = counter(
    'tree_bodies',
    'Copies of tree broadcasts received. Source parent is the normal path, neighbour and author are repairs, and duplicate is redundancy.',
    'source',
  );
  for (const source of ['parent', 'neighbour', 'author', 'duplicate']) bodies.inc({ source }, 0);
  const seconds = histogram(
    'tree_seconds',
    'Time from the announcement of a tree broadcast to its first copy.',
    [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10],
  );
  const references = counter(
    'certificate_references',
    'Messages received without their certificate, by where it came from: known, awaited from consensus, or fetched from the sender. Dropped: it never came.',
    'outcome',
  );
  const counters: Record<TreeEvent, { inc(): void }> = {
    authored: counter('tree_broadcasts', 'Messages that this validator broadcast through a tree as the leader.'),
    copy_sent: counter(
      'tree_copies_sent',
      'Copies of tree broadcasts sent to children and to validators that requested them.',
    ),
    request: counter(
      'tree_requests',
      'Requests for a tree broadcast that the parent did not deliver in time. A rise indicates dead, silent or slow validators.',
    ),
    duplicate: { inc: () => bodies.inc({ source: 'duplicate' }) },
    unannounced: { inc: () => dropped.inc({ what: 'tree_unannounced' }) },
    evicted: { inc: () => dropped.inc({ what: 'tree_evicted' }) },
  };
  return {
    references,
    arrived(source: BodySource, elapsedMs: number): void {
      bodies.inc({ source });
      seconds.observe(elapsedMs / 1_000);
    },
    count: (event: TreeEvent): void => counters[event].inc(),
  };
}
