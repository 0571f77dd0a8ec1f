import { AdminClient, findActor, SIGNER } from '#nodes/admin.ts';
import { MAX_PROFILE_MS } from '#runtime/supervision/threads/cpu-profile.ts';
import { type CommonFlags, resolveHome, withNode } from '../../../client/resolve-node.ts';
import { Command } from '../../../command.ts';
import { wholeNumber } from '../../../terminal/numbers.ts';
import { displayPath, note, print, printJson } from '../../../terminal/terminal.ts';
import { fileTime, planOutput } from '../output-file.ts';
import { withSourceLocations } from './source-locations.ts';
import { formatSummary, summarizeProfile } from './summary.ts';

interface Flags extends CommonFlags {
  seconds: number;
  top: number;
  out?: string;
}

export function profileCommand(): Command {
  return withNode(new Command('profile'))
    .description('Record a CPU profile of a running actor, and print the functions that took the most time')
    .argument('<actor>', 'name of the actor, as in `potoroo actor list`')
    .option('--seconds <n>', 'how long to record', wholeNumber(1, MAX_PROFILE_MS / 1_000), 10)
    .option('--top <n>', 'how many functions to print', wholeNumber(1, 10_000), 20)
    .option('--out <file>', 'new file for the profile (default: ACTOR-TIME.cpuprofile)')
    .jsonOption()
    .notes(`
The actor keeps running. Chrome DevTools, VS Code and speedscope open the file. The signer is never profiled.
`)
    .examples('potoroo debug profile utility', 'potoroo debug profile rpc --seconds 30 --out rpc.cpuprofile --node 1')
    .action(async (name: string, flags: Flags) => {
      const admin = new AdminClient(resolveHome(flags).home);
      const actor = findActor(await admin.status(), name).name;
      const output = planOutput(flags.out ?? `${actor}-${fileTime()}.cpuprofile`);
      if (actor !== SIGNER) note(`profiling ${actor} for ${flags.seconds} s`);
      const profile = withSourceLocations(await admin.profile(actor, flags.seconds * 1_000));
      output.write(JSON.stringify(profile));
      const summary = summarizeProfile(profile, flags.top);
      if (flags.json) printJson({ actor, file: output.path, ...summary });
      else print([...formatSummary(actor, summary), '', `Wrote ${displayPath(output.path)}`]);
    });
}
