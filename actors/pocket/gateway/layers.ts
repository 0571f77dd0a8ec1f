import type { BackendCallerOptions } from './backend-caller.ts';
import { CacheLayer } from './cache/cache-layer.ts';
import type { SharedCache } from './cache/shared-cache.ts';
import { Dispatcher } from './dispatcher.ts';
import { BatchSplitter } from './events/batch-splitter.ts';
import { LogSplitter } from './events/log-splitter.ts';
import { FilterLayer } from './filters/filter-layer.ts';
import { RoutePicker, type RoutePickerOptions } from './route-picker.ts';

export interface LayerOptions extends RoutePickerOptions, Omit<BackendCallerOptions, 'picker'> {
  readonly shared: SharedCache | undefined;
}

/** Connects the layers between admission and the transports. They do no I/O of their own, so the simulator runs them. */
export function createLayers(options: LayerOptions) {
  const picker = new RoutePicker(options);
  const dispatcher = new Dispatcher({ ...options, picker });
  const { probes, heads } = dispatcher;
  const splitter = new LogSplitter({ ...options, handler: dispatcher, picker });
  const batches = new BatchSplitter({ ...options, handler: splitter });
  const cache = new CacheLayer({ ...options, handler: batches, picker, heads });
  return { picker, probes, heads, handler: new FilterLayer({ ...options, handler: cache }) };
}
