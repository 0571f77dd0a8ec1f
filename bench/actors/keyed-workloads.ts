export interface KeyedWorkload {
  readonly title: string;
  /** Each makes its next call when its last has ended. */
  readonly callers: number;
  readonly flush: boolean;
}

export const KEYED_WORKLOADS: Readonly<Record<string, KeyedWorkload>> = {
  'keyed-flushed': { title: 'flushed, 256 callers', callers: 256, flush: true },
  'keyed-flushed-serial': { title: 'flushed, one caller', callers: 1, flush: true },
  'keyed-unflushed': { title: 'not flushed, 256 callers', callers: 256, flush: false },
};
