import { formatParam, formatRange } from '#api/text/params.ts';
import { PARAM_RULES } from '#chain/governance/param-rules.ts';
import type { ParamSpec } from '#chain/governance/param-spec.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { RELAY_PARAMS } from '#chain/state/params.ts';
import { BLOCK_INTERVAL_MS, networkParams } from '#config/network-params.ts';

const INTRODUCTION = `<!-- Generated from the code by \`npm run docs\`. Do not edit. -->
# Parameters

A network gets its parameters [at its launch](../network/launch.md), and their owners can [change them](../network/govern.md).
\`potoroo query params\` shows the values in force, and \`potoroo query param NAME\` explains one.

Commands and the network file take a unit. A genesis file, the API and SQL have bare numbers.

| Kind | Write | A bare number counts |
|---|---|---|
| Amount | \`0.01pokt\`, \`10000upokt\` | Nothing: it is refused, except 0 |
| Period | \`3w\`, \`21d\`, \`6h\`, \`10min\`, \`30s\`, \`21 days\` | Blocks |
| Share | \`5%\`, or \`50000ppm\` if the name ends in \`_ppm\` | Percent. It is refused if the name ends in \`_ppm\`, except 0 |
| Size | \`512KiB\`, \`64MiB\`, \`2GiB\` | Bytes |

Periods are converted at the genesis file's \`block_interval_ms\`, and rounded up. That is the pace under load, by default 0.5 s.
An idle chain makes a block per second, so each period can last twice as long.

- **Default** is what \`potoroo genesis\` writes. A genesis file that leaves a parameter out gets its [built-in default](#built-in-defaults).
- **Range** is what governance can set, in every protocol version that has the parameter. "Or more" ends at 2^62, and for a minimum stake at 2^128 - 1.
- **From** is the protocol version or feature that adds it.
- A change applies from the next block, or from the next session where the table says so. A session keeps the values that it began with
  until it is settled, and so does an open referendum.
- The owner of \`NAME\` is the address in \`NAME_owner\`. The exception is \`ACTOR_max_pause_blocks\`, with \`ACTOR_max_paused_blocks_owner\`.`;

const RULES = `## Rules between parameters

An error names the broken rule and the value of each of its parameters. A change that breaks one fails with \`PARAM_CONFLICT\`. It must
also [fit what is under way on the chain](../protocol/governance.md#parameter-changes).`;

const BUILT_IN = `## Built-in defaults

These apply if a genesis file leaves the parameter out. They were made for much slower blocks, and cannot change because genesis hashes cover
them. **With them, a few minutes of downtime cause a slash.** The other built-in defaults are those above.`;

const GENESIS_RANGES = `## Ranges in a genesis file

The parameters of version 1 are older than governance, so a node accepts wider ranges for these in a genesis file. \`genesis\`, \`init\` and
\`config check\` warn of a value that governance could not set, because it cannot be restored after a change. A network without relays
ignores the parameters of sessions, claims and relay stakes.`;

const AT_GENESIS = { network: 'Refused', relays: 'Refused with relays', change: 'Warning' };
const SPECS = [...PARAM_SPECS.values()];
const WRITTEN: Readonly<Record<string, string>> = { ...networkParams(LATEST_VERSION), vote_weight: 'stake' };

export function parametersReference(): string {
  const topics = [...new Set(SPECS.map(({ topic }) => topic))].flatMap((topic) => [
    `## ${topic}`,
    table(
      ['Parameter', 'Meaning', 'Default', 'Range', 'From'],
      SPECS.filter((spec) => spec.topic === topic).map(rowOf),
    ),
  ]);
  const rules = PARAM_RULES.map(({ id, statement, reason, binds }) => [id, statement, reason, AT_GENESIS[binds]]);
  const replaced = SPECS.filter((spec) => (WRITTEN[spec.name] ?? builtIn(spec)) !== builtIn(spec));
  return `${[
    INTRODUCTION,
    ...topics,
    RULES,
    table(['Rule', 'Condition', 'So that', 'If a genesis file breaks it'], rules),
    BUILT_IN,
    table(
      ['Value', 'Parameters'],
      namesBy(replaced, (spec) => formatParam(spec.name, builtIn(spec), BLOCK_INTERVAL_MS)),
    ),
    GENESIS_RANGES,
    table(
      ['Range', 'Parameters'],
      namesBy(
        SPECS.filter((spec) => genesisRange(spec) !== formatRange(spec.name, spec.type)),
        genesisRange,
      ),
    ),
  ].join('\n\n')}\n`;
}

function builtIn({ name, defaultValue }: ParamSpec): string {
  return RELAY_PARAMS.get(name) ?? defaultValue;
}

function genesisRange({ name, genesisType }: ParamSpec): string {
  return formatRange(name, genesisType);
}

function rowOf(spec: ParamSpec): string[] {
  const { name, meaning, applies, type, since } = spec;
  return [
    name,
    applies === 'session' ? `${meaning} From the next session.` : meaning,
    formatParam(name, WRITTEN[name] ?? builtIn(spec), BLOCK_INTERVAL_MS) || 'empty',
    formatRange(name, type),
    since === 'genesis' ? '1' : String(since),
  ];
}

/** A row for each different text, with the parameters that have it. */
function namesBy(specs: readonly ParamSpec[], textOf: (spec: ParamSpec) => string): string[][] {
  return [...new Set(specs.map(textOf))].map((text) => [
    text,
    specs.flatMap((spec) => (textOf(spec) === text ? spec.name : [])).join(', '),
  ]);
}

/** The names of parameters become code. */
function table(titles: readonly string[], rows: readonly string[][]): string {
  const lines = [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`);
  return lines.join('\n').replace(/\w+/g, (word) => (PARAM_SPECS.has(word) ? `\`${word}\`` : word));
}
