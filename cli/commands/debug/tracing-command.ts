import { Argument, InvalidArgumentError } from 'commander';
import { AdminClient } from '#nodes/admin.ts';
import { type CommonFlags, resolveHome, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { print, printJson, usageError } from '../../terminal/terminal.ts';

interface Flags extends CommonFlags {
  sample?: number;
}

export function tracingCommand(): Command {
  return withNode(new Command('tracing'))
    .description('Turn tracing on or off in a running node, or show whether it is on')
    .addArgument(new Argument('[state]', 'the new state').choices(['on', 'off']))
    .option('--sample <fraction>', 'with `on`, the fraction of blocks and transactions to trace (default: 1)', fraction)
    .jsonOption()
    .notes(`
The change lasts until the node restarts. To keep it, set telemetry.trace_sample in config.json.
`)
    .examples('potoroo debug tracing on', 'potoroo debug tracing on --sample 0.01', 'potoroo debug tracing off')
    .action(async (state: 'on' | 'off' | undefined, flags: Flags) => {
      if (flags.sample !== undefined && state !== 'on') throw usageError('--sample needs `potoroo debug tracing on`');
      const wanted = state && { on: flags.sample ?? 1, off: 0 }[state];
      const sample = await new AdminClient(resolveHome(flags).home).tracing(wanted);
      if (flags.json) printJson({ sample });
      else if (sample === 0) print('Tracing is off.');
      else print(`Tracing is on for ${Number((sample * 100).toPrecision(6))} % of blocks and transactions.`);
    });
}

function fraction(text: string): number {
  const value = /^[\d.]+$/.test(text) ? Number(text) : Number.NaN;
  if (value > 0 && value <= 1) return value;
  throw new InvalidArgumentError('Expected a number above 0 and up to 1, such as 0.01.');
}
