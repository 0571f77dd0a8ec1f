/**
 * Preloaded into every thread of the nodes, so that samples show what is retained. V8's own collections happen in the
 * middle of work and keep what is allocated meanwhile, which adds up to 2 MB to a live heap for minutes at a time.
 * External memory includes dead buffers until a collection, and without these swings by 40 MB over minutes.
 */
import { findExposedGc } from '#runtime/actor/vitals/collector.ts';

const INTERVAL_MS = Number(new URL(import.meta.url).searchParams.get('interval_ms'));

function collect(): void {
  setTimeout(collect, INTERVAL_MS).unref();
  findExposedGc()?.();
}

// If all threads collected at once, a small machine would stall for seconds.
setTimeout(collect, Math.random() * INTERVAL_MS).unref();
