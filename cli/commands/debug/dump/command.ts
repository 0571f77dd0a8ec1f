import { statSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { toJson } from '#actors/pocket/rpc/core/json.ts';
import { traceConfig } from '#config/load.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type CommonFlags, resolveHome, withNode } from '../../../client/resolve-node.ts';
import { Command } from '../../../command.ts';
import { wholeNumber } from '../../../terminal/numbers.ts';
import { displayPath, note, print, printJson, usageError } from '../../../terminal/terminal.ts';
import { fileTime, planOutput } from '../output-file.ts';
import { Scrubber } from './scrubber.ts';
import { profileSources, type Sources, stateSources } from './sources.ts';
import { packTar } from './tar.ts';

interface Flags extends CommonFlags {
  seconds: number;
  log?: string;
  out?: string;
}

export function dumpCommand(): Command {
  return withNode(new Command('dump'))
    .description('Write one archive for a bug report, without secrets. The node may be stopped')
    .option('--seconds <n>', 'how long to profile the actors; 0 records no profile', wholeNumber(0, 60), 5)
    .option('--log <file>', 'file with the log of the node (default: log.file in config.json, else logs/node.log)')
    .option('--out <file>', 'new file for the archive (default: potoroo-dump-TIME.tar.gz)')
    .jsonOption()
    .notes(`
The archive has the status, configuration, peers, metrics and crash reports, the last 4 MiB of the log, and a CPU
profile of each actor except the signer. Whatever cannot be read is left out, and listed in missing.json.
`)
    .examples('potoroo debug dump', 'potoroo debug dump --home ./node --log node.log --out report.tar.gz')
    .action(dump);
}

async function dump(flags: Flags): Promise<void> {
  const layout = resolveHome(flags);
  const traced = traceConfig(layout.home, process.env);
  if (flags.log !== undefined && !statSync(flags.log).isFile()) throw usageError('--log must be a regular file');
  const directory = `potoroo-dump-${fileTime()}`;
  const output = planOutput(flags.out ?? `${directory}.tar.gz`);
  const scrubber = new Scrubber(traced);
  const files = new Map<string, string>();
  const missing: Record<string, string> = {};
  const collect = (sources: Sources): Promise<unknown> =>
    Promise.all(
      Object.entries(sources).map(async ([name, read]) => {
        try {
          const content = await read();
          const text = scrubber.scrub(typeof content === 'string' ? content : toJson(content));
          files.set(name, name.endsWith('.json') ? indent(JSON.parse(text)) : text);
        } catch (error) {
          const { code, message } = toErrorRecord(error);
          missing[name] = scrubber.scrub(`${code}: ${message}`);
        }
      }),
    );
  // The state is read first, so that it does not show the cost of the profiles.
  await collect(stateSources(layout, traced, flags.log ?? (traced.config.log.file || join(layout.logs, 'node.log'))));
  if (flags.seconds > 0 && files.has('actors.json')) {
    note(`profiling the actors for ${flags.seconds} s`);
    await collect(await profileSources(layout, flags.seconds * 1_000));
  }
  files.set('missing.json', indent(missing));
  output.write(gzipSync(packTar(directory, files, Date.now())));
  if (flags.json) return printJson({ file: output.path, contents: [...files.keys()].sort(), missing });
  note(Object.entries(missing).map(([name, reason]) => `warning: ${name} is left out. ${reason}`));
  print([
    `Wrote ${displayPath(output.path)}, with ${files.size} files.`,
    'Keys and passwords are removed. It still shows paths and the IP addresses of peers, so read it before you publish it.',
  ]);
}

function indent(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
