import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { getActivity } from '#api/routes/holders/explorer.ts';
import { api } from './api.ts';
import { measureIntervalMs } from './blocks.ts';
import { blocks, summaryCount } from './live.ts';
import { Query } from './query.ts';

const DAY_MINUTES = 1_440;

const intervalMs = signal<number | null>(null);
let loadedCount = -1;

const loader = new Query(
  () => api.call(getActivity, { minutes: DAY_MINUTES }),
  ({ value }) => {
    if (value !== undefined) intervalMs.value = measureIntervalMs(value.periods, blocks.value);
  },
);

/** The usual time between the blocks of the last day; null if it is not known. All callers share one request. */
export function useBlockIntervalMs(): number | null {
  const count = summaryCount.value;
  useEffect(() => {
    if (loadedCount !== count) void loader.refresh();
    loadedCount = count;
  }, [count]);
  return intervalMs.value;
}
