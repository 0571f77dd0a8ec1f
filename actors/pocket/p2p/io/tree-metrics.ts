import { Counter, Histogram, type Registry } from 'prom-client';
import type { TreeEvent } from '../core/tree/host.ts';
import type { BodySource } from '../protocol.ts';

/** The metrics of tree broadcasts and certificate references. */
export class TreeMetrics {
  readonly references: Counter<'outcome'>;
  readonly #bodies: Counter<'source'>;
  readonly #seconds: Histogram;
  readonly #counters: Record<TreeEvent, { inc(): void }>;

  constructor(registry: Registry, dropped: Counter<'what'>) {
    const registers = [registry];
    this.#bodies = new Counter({
      name: 'potoroo_p2p_tree_bodies_total',
      help: 'Copies of tree broadcasts received. Source parent is the normal path, neighbour and author are repairs, and duplicate is redundancy.',
      labelNames: ['source'],
      registers,
    });
    for (const source of ['parent', 'neighbour', 'author', 'duplicate']) this.#bodies.inc({ source }, 0);
    this.#seconds = new Histogram({
      name: 'potoroo_p2p_tree_seconds',
      help: 'Time from the announcement of a tree broadcast to its first copy.',
      buckets: [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10],
      registers,
    });
    this.references = new Counter({
      name: 'potoroo_p2p_certificate_references_total',
      help: 'Messages received without their certificate, by where it came from: known, awaited from consensus, or fetched from the sender. Dropped: it never came.',
      labelNames: ['outcome'],
      registers,
    });
    this.#counters = {
      authored: new Counter({
        name: 'potoroo_p2p_tree_broadcasts_total',
        help: 'Messages that this validator broadcast through a tree as the leader.',
        registers,
      }),
      copy_sent: new Counter({
        name: 'potoroo_p2p_tree_copies_sent_total',
        help: 'Copies of tree broadcasts sent to children and to validators that requested them.',
        registers,
      }),
      request: new Counter({
        name: 'potoroo_p2p_tree_requests_total',
        help: 'Requests for a tree broadcast that the parent did not deliver in time. A rise indicates dead, silent or slow validators.',
        registers,
      }),
      duplicate: this.#bodies.labels({ source: 'duplicate' }),
      unannounced: dropped.labels({ what: 'tree_unannounced' }),
      evicted: dropped.labels({ what: 'tree_evicted' }),
    };
  }

  arrived(source: BodySource, elapsedMs: number): void {
    this.#bodies.inc({ source });
    this.#seconds.observe(elapsedMs / 1_000);
  }

  count(event: TreeEvent): void {
    this.#counters[event].inc();
  }
}
