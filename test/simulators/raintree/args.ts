import { parseArgs } from 'node:util';
import { DEFAULT_LINKS } from './simulate.ts';
import type { Conditions } from './world.ts';

const MAX_NODES = 20_000;
const MAX_SEEDS = 100_000;

export const HELP = `Simulates the broadcast of one message in virtual time: by the product's RainTree core, by a model of gossipsub,
and by direct sending. A seed gives the same run on every machine. Exits with 1 if the tree misses an honest node.

  npm run sim:raintree -- [options]

  --nodes N       validators, the leader included: 2 to ${MAX_NODES} (default: 100)
  --dead F        fraction of the other validators that answer nothing (default: 0)
  --silent F      fraction that claim to have the message and never send it (default: 0)
  --seeds A..B    seeds to run, or one seed (default: 1..10)
  --size BYTES    size of the message (default: ${DEFAULT_LINKS.sizeBytes})
  --uplink MBIT   every node's upload rate in Mbit/s (default: ${DEFAULT_LINKS.uplinkMbit})
  --no-repair     drop the tree's repair requests
  --json          print one line of JSON

One-way latencies are 5 to 146 ms. Downlinks, TCP, stream windows and CPU time are not modelled.

The gossipsub library does not run. The model has a random mesh (6 to 12 peers), eager push, and IHAVE and IWANT at three
heartbeats, with and without IDONTWANT. It has no scores, mesh repair, adaptive gossip or flood publishing.

Examples:
  npm run sim:raintree -- --nodes 100 --silent 0.33 --seeds 1..100
  npm run -s sim:raintree -- --nodes 1000 --dead 0.1 --seeds 1..10 --json
`;

export interface RainTreeArgs {
  readonly conditions: Conditions;
  readonly seeds: readonly [number, number];
  readonly hasRepair: boolean;
  readonly json: boolean;
}

/** @returns null if help was asked for. @throws an Error that says which option is wrong */
export function parseRainTreeArgs(args: readonly string[]): RainTreeArgs | null {
  const { values } = parseArgs({
    args: [...args],
    options: {
      nodes: { type: 'string', default: '100' },
      dead: { type: 'string', default: '0' },
      silent: { type: 'string', default: '0' },
      seeds: { type: 'string', default: '1..10' },
      size: { type: 'string', default: String(DEFAULT_LINKS.sizeBytes) },
      uplink: { type: 'string', default: String(DEFAULT_LINKS.uplinkMbit) },
      'no-repair': { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (values.help) return null;
  const conditions = {
    nodes: parseInteger('--nodes', values.nodes, 2, MAX_NODES),
    dead: parseFraction('--dead', values.dead),
    silent: parseFraction('--silent', values.silent),
    sizeBytes: parseInteger('--size', values.size, 100, 16_000_000),
    uplinkMbit: parseInteger('--uplink', values.uplink, 1, 100_000),
  };
  if (conditions.dead + conditions.silent >= 1) throw new Error('--dead and --silent must add up to less than 1');
  return { conditions, seeds: parseSeeds(values.seeds), hasRepair: !values['no-repair'], json: values.json };
}

function parseInteger(option: string, text: string, min: number, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new Error(`${option} takes a whole number from ${min} to ${max}, not ${JSON.stringify(text)}`);
}

function parseFraction(option: string, text: string): number {
  if (/^(\d+|\d*\.\d+)$/.test(text) && Number(text) < 1) return Number(text);
  throw new Error(`${option} takes a fraction from 0 to below 1, such as 0.33, not ${JSON.stringify(text)}`);
}

function parseSeeds(text: string): [number, number] {
  const match = /^(\d{1,15})(?:\.\.(\d{1,15}))?$/.exec(text);
  const [first, last] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
  if (first <= last && last - first < MAX_SEEDS) return [first, last];
  throw new Error(`--seeds takes a number or A..B with at most ${MAX_SEEDS} seeds, not ${JSON.stringify(text)}`);
}
