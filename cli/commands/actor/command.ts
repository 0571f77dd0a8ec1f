import { Option } from 'commander';
import { AdminClient, findActor } from '#nodes/admin.ts';
import { killActor, waitForRecovery } from '#nodes/kill-actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import { FAULTS, type Fault } from '#runtime/supervision/child-spec.ts';
import { type CommonFlags, resolveHome, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { formatActorList, formatActorTree, toActorJson } from './format-status.ts';
import { deadLettersCommand, reportCommand } from './record-commands.ts';

/** Covers the slowest recovery: a group that backs off, or a rebuild of the state trie. */
const SERVING_LIMIT_MS = 120_000;

interface KillFlags extends CommonFlags {
  by: Fault;
  wait: boolean;
}

export function actorCommand(): Command {
  return new Command('actor')
    .description('Inspect, kill and restart the actors of a node, and read their crash reports')
    .examples('potoroo actor list --node 1')
    .addCommand(listCommand())
    .addCommand(treeCommand())
    .addCommand(killCommand())
    .addCommand(restartCommand())
    .addCommand(reportCommand())
    .addCommand(deadLettersCommand());
}

function listCommand(): Command {
  return withNode(new Command('list'))
    .description('List the actors of a running node with their state, restarts, last crash and memory')
    .jsonOption()
    .examples('potoroo actor list --node 1', 'potoroo actor list --home ./node --json')
    .action(async (flags: CommonFlags) => {
      const actors = await client(flags).status();
      if (flags.json) printJson(actors.map(toActorJson));
      else print(formatActorList(actors));
    });
}

function treeCommand(): Command {
  return withNode(new Command('tree'))
    .description('Show the supervision tree of a running node: groups, actors and their dependents')
    .jsonOption()
    .examples('potoroo actor tree --node 1')
    .action(async (flags: CommonFlags) => {
      const actors = await client(flags).status();
      if (flags.json) printJson(actors.map(({ name, group, dependents }) => ({ name, group, dependents })));
      else print(formatActorTree(actors));
    });
}

function killCommand(): Command {
  return withNode(new Command('kill'))
    .description('Kill an actor to test that the node restarts it')
    .argument('<actor>', 'name of the actor')
    .addOption(
      new Option(
        '--by <fault>',
        'how to kill it: terminate its thread, or inject a fault. memory leaks buffers, heap leaks objects, and start also makes the first new thread fail',
      )
        .choices(FAULTS)
        .default('terminate'),
    )
    .option('--wait', 'wait until it is running again', false)
    .jsonOption()
    .examples(
      'potoroo actor kill consensus --node 2 --wait',
      'potoroo actor kill persistence --by loop --wait --home ./node',
    )
    .action(kill);
}

async function kill(name: string, flags: KillFlags): Promise<void> {
  const admin = client(flags);
  const { victim, sentMs } = await killActor(admin, name, flags.by);
  if (!flags.wait) {
    if (flags.json) printJson({ actor: name, by: flags.by, incarnation: victim.incarnation });
    else print(`${name}, incarnation ${victim.incarnation}: sent ${flags.by}. Use --wait to wait for the restart`);
    return;
  }
  const actor = await waitForRecovery(admin, victim, SERVING_LIMIT_MS);
  const afterMs = Math.round(performance.now() - sentMs);
  const { incarnation, recovery_ms, lastDeath } = actor;
  if (flags.json) {
    printJson({
      actor: name,
      by: flags.by,
      incarnation,
      after_ms: afterMs,
      recovery_ms,
      code: lastDeath?.code ?? null,
    });
  } else {
    print(`${name} was killed by ${flags.by}${lastDeath === null ? '' : ` (${lastDeath.code}: ${lastDeath.message})`}`);
    const since = recovery_ms === null ? '' : `, ${formatDuration(recovery_ms)} after the crash`;
    print(`incarnation ${incarnation} is running ${formatDuration(afterMs)} after the command${since}`);
  }
}

function restartCommand(): Command {
  return withNode(new Command('restart'))
    .description('Restart an actor and its dependents gracefully, and wait until they are running')
    .argument('<actor>', 'name of the actor')
    .jsonOption()
    .examples('potoroo actor restart rpc --home ./node')
    .action(async (name: string, flags: CommonFlags) => {
      const admin = client(flags);
      await admin.restart(name).catch(explainUnknown);
      const { incarnation } = findActor(await admin.status(), name);
      if (flags.json) printJson({ actor: name, incarnation });
      else print(`${name} is running again, incarnation ${incarnation}`);
    });
}

function explainUnknown(error: unknown): never {
  if (!(error instanceof CodedError) || error.code !== 'ACTOR_UNKNOWN') throw error;
  const fix = 'To start an extension or a role that is new in config.json, restart the node';
  throw new CodedError(error.code, `${error.message}. ${fix}`, error.data);
}

function client(flags: CommonFlags): AdminClient {
  return new AdminClient(resolveHome(flags).home);
}
