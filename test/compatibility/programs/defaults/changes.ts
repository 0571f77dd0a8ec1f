interface ChangedDefault {
  /** As printed after `BROKEN defaults:`. */
  readonly name: string;
  /** The line that is printed below it. */
  readonly change: string;
  /** Why it changed. Without a step, also why no user notices. */
  readonly reason: string;
  /** Words of the step in CHANGELOG.md, or null if no user notices the change. */
  readonly step: string | null;
}

/** The defaults that differ from those of the last release. See ../README.md. */
export const CHANGED_DEFAULTS: readonly ChangedDefault[] = [
  {
    name: 'command potoroo gateway local --allow-methods',
    change: 'those of the last start -> those of the last start, unless a URL is new',
    reason: 'What was allowed for a development node must not pass to a real one.',
    step: 'Repeat `--allow-methods` when',
  },
  {
    name: 'client SendOptions.allow',
    change: '"signs a hazard" -> "ADDRESS_UNSPENDABLE"',
    reason: 'The client paid addresses that the commands refuse.',
    step: 'For a hazard that you mean',
  },
  {
    name: 'client EmitOptions.mayDrop',
    change: 'a new option without a probe',
    reason: 'A message for a full or stopped actor was dropped, and the program went on.',
    step: 'Pass `{ mayDrop: true }`',
  },
  ...Object.entries({
    'SpawnOptions.pool': 'none -> 1',
    'SpawnOptions.timeoutMs': 'none -> 30000',
    'SpawnOptions.concurrency': 'none -> 1',
    'SpawnKeyedOptions.pool': 'none -> 1',
    'SpawnKeyedOptions.timeoutMs': 'none -> 30000',
    'SpawnKeyedOptions.flush': 'none -> true',
    'SpawnKeyedOptions.file': 'a new option without a probe',
    'SpawnKeyedOptions.idleMs': 'a new option without a probe',
  }).map(([option, change]) => ({
    name: `actors ${option}`,
    change,
    reason: '`spawn` and `spawnKeyed` are new, so no program relies on their defaults.',
    step: null,
  })),
  {
    name: 'actors SuperviseOptions.logger',
    change: 'a new option without a probe',
    reason: 'Without a logger, the lines still go to standard error.',
    step: null,
  },
  ...Object.entries({
    'QueryOptions.height': ['/v1/query/account', `"address":"${'a1'.repeat(20)}","height":0`],
    'request of referenda': ['/v1/query/referenda', '"height":0,"per_page":100,"page":1'],
  }).map(([probe, [path, fields]]) => ({
    name: `client ${probe}`,
    change: `["${path}",{${fields}}] -> ["${path}",{${fields!.replace(/,"height":0|"height":0,/, '')}}]`,
    reason: 'A node refuses height 0, which some callers took for the genesis.',
    step: 'Those of 2.0.0 ask for height 0',
  })),
];
