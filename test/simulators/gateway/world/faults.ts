/** A backend has these from the start until all faults end. */
export const LASTING = {
  'far-behind': 'a backend is stuck 500 blocks back',
  pruned: 'a backend has only its latest 128 blocks',
  balanced: 'a backend has several nodes, up to sync_allowance blocks apart',
  'late-index': 'a backend shows its head before it has its logs',
  'range-limit': 'a backend limits the range of eth_getLogs',
  'no-batches': 'a backend refuses batches',
  unordered: 'a backend runs and answers a batch out of order',
  'tags-only': 'a backend refuses block numbers in calls for state',
  wording: 'a backend has unknown error texts and misleading codes',
  'post-only': 'a servicer of an early release has no WebSockets',
} as const;

/** These come and go. */
const PASSING = {
  lag: 'a backend is up to 12 blocks behind',
  stuck: 'a backend stops importing blocks, perhaps on a branch that is then replaced',
  down: 'a backend is unreachable, and its WebSockets close',
  slow: 'responses take up to 3 s',
  lost: 'a call runs, but its response is lost or replaced by an error page',
  errors: 'a backend refuses most calls',
  silent: 'WebSockets stay open, but never send another event',
} as const;

const GENERAL = {
  reorg: 'the chain reorganizes to a longer branch, by up to 64 blocks',
  shorter: 'the chain reorganizes to a branch that is no longer',
  'mid-read': 'the chain reorganizes just after a backend has returned logs',
  unsealed: 'backends have receipts for the block that is being built',
  sessions: 'sessions end, and the next has other servicers',
  idle: 'all clients pause for 12 s',
  outage: 'all servicers are unreachable, which leaves the fallback URL',
  restart: 'a gateway restarts, and keeps only what is in Valkey',
} as const;

export const FAULTS = { ...LASTING, ...PASSING, ...GENERAL };
export type Fault = keyof typeof FAULTS;
export type BackendFault = keyof typeof LASTING | keyof typeof PASSING | 'outage';
export const FAULT_NAMES = Object.keys(FAULTS) as Fault[];
/** A backend with these still counts as healthy. */
export const HARMLESS_FAULTS: readonly Fault[] = ['no-batches', 'unordered'];
/** These break more than one backend. */
export const WIDE_FAULTS: readonly Fault[] = ['outage', 'restart'];
