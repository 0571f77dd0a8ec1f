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
  ...['message.fields', 'request.fields', 'request.reply'].map((name) => ({
    name: `actors ${name}`,
    change: '[] -> none',
    reason: 'These lists had no effect.',
    step: 'Remove the ignored lists of field names',
  })),
  ...'ChildOptions.pool tell.options AskOptions.timeoutMs AskOptions.trace AskOptions.key AskOptions.signal addActor.name addActor.on'
    .split(' ')
    .map((option) => ({
      name: `actors ${option}`,
      change: 'a new option without a probe',
      reason: 'Without it, a child or a call behaves as before. A call had timeoutMs and trace under other type names.',
      step: null,
    })),
  {
    name: 'config gateway.applications[].api_keys',
    change: '[] -> none',
    reason: 'Revoking the last key must not open an application. An absent list means what an empty one did.',
    step: 'An empty list now pays for nobody',
  },
  {
    name: 'config gateway.cors_origins',
    change: '["*"] -> []',
    reason: 'Any web page could use the node behind a gateway.',
    step: 'List the origins of the web pages',
  },
  ...Object.entries({
    'config gateway.max_buffered_bytes': '268435456 -> 268435456; 8 cores and 512 MiB: 53477376',
    'config servicer.max_buffered_bytes': '268435456 -> 268435456; 8 cores and 512 MiB: 53477376',
    'machine USUAL_BUFFERED_BYTES': 'none -> 268435456',
    'machine bufferedBytes': 'none -> 268435456; 8 cores and 512 MiB: 53477376',
  }).map(([name, change]) => ({
    name,
    change,
    reason: 'Bodies within the fixed limit could take all the memory of a small container.',
    step: 'Its default is now a tenth of the memory',
  })),
  {
    name: 'command potoroo genesis --stake',
    change: '"20000000000" -> 20,000 POKT',
    reason: 'The same amount, written with its unit.',
    step: null,
  },
  {
    name: 'command potoroo genesis --owner',
    change: 'nobody governs -> none',
    reason: 'A network without an owner can never be governed, so it is a hazard.',
    step: 'a network without an owner',
  },
  {
    name: 'command potoroo genesis export --owner',
    change:
      'keep; required with --validator-allow-list if referenda own anything -> keep; required if referenda own anything and validators are kept out',
    reason: 'It follows the allow list, which an export of some validators now has.',
    step: 'keeps the omitted validators out',
  },
  {
    name: 'command potoroo genesis export --validator-allow-list',
    change: 'keep the list in force -> the list in force, without them',
    reason: 'An omitted validator could return, and halt the new chain too.',
    step: 'keeps the omitted validators out',
  },
  {
    name: 'command potoroo gateway local --allow-methods',
    change: 'none -> those of the last start',
    reason: 'It is new, and empty until it is first given.',
    step: null,
  },
  ...Object.entries({
    'query transfer --timeout': '15m',
    'debug profile --seconds': '10',
    'debug profile --top': '20',
    'debug profile --out': 'ACTOR-TIME.cpuprofile',
    'debug tracing --sample': '1',
    'debug dump --seconds': '5',
    'debug dump --log': 'log.file in config.json, else logs/node.log',
    'debug dump --out': 'potoroo-dump-TIME.tar.gz',
  }).map(([option, value]) => ({
    name: `command potoroo ${option}`,
    change: `none -> ${value}`,
    reason: 'The subcommand is new.',
    step: null,
  })),
  {
    name: 'command potoroo servicer earnings --by',
    change: 'none -> sessions and services, or days with --csv) (choices: "session", "day", "service"',
    reason: 'It is new. Without it, the sessions are listed as before.',
    step: null,
  },
  {
    name: 'command potoroo byron follow --count',
    change: 'null -> none',
    reason: 'The help printed its lack of a limit as null. There is still no limit.',
    step: null,
  },
  {
    name: 'byron-config forge',
    change: 'none -> Enables block forging; write {} for the default files',
    reason: 'The section is unchanged. The reference left out its description.',
    step: null,
  },
  ...'chain forecast balanceAfter typedAddresses ownAddresses namedValidators runningValidators'
    .split(' ')
    .map((field) => ({
      name: `client ReviewState.${field}`,
      change: 'a new option without a probe',
      reason: 'It is an input of a new function, and has no default.',
      step: null,
    })),
];
