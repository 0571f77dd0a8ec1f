import { Client } from './clients/client.ts';
import { CLIENT_NAMES, CLIENTS } from './clients/clients.ts';
import { sendSteadily } from './clients/steady-traffic.ts';
import { meetsConditions } from './conditions.ts';
import { DIRECT_CLIENT_NAMES, runEverywhere } from './direct/clients.ts';
import { checkPolling } from './direct/polling.ts';
import type { Bill, Oracle } from './oracle/oracle.ts';
import type { Scenario } from './scenario.ts';
import type { Decisions, Tracer } from './world/environment.ts';
import { inject } from './world/injector.ts';
import { type Violation, World } from './world/world.ts';

/** A client that is not done this long after the recovery waits for a reply that will never come. */
const MAX_OVERTIME_MS = 1_200_000;

export interface Run {
  /** In the order in which they were found. */
  readonly violations: readonly Violation[];
  readonly isWithinConditions: boolean;
  readonly counts: Oracle['counts'];
  readonly decisions: Decisions;
  /** Only the profile `steady` has one. */
  readonly bill: Bill | undefined;
}

/** Runs the clients through the faults, a minute of recovery, and a few more turns. */
export async function simulate(scenario: Scenario, tracer?: Tracer): Promise<Run> {
  const world = new World(scenario, tracer);
  const { clock, facts, oracle, violations, decisions } = world;
  for (const fault of scenario.faults) inject(world, fault);
  let isDone = false;
  const clients = runClients(world, scenario).finally(() => {
    isDone = true;
  });
  await world.runUntil(() => isDone || clock.monotonicMs() > facts.recoveredMs + MAX_OVERTIME_MS);
  if (!isDone) facts.report('progress', 'a request was never answered');
  oracle.finish(world.faultsMs);
  const bill = isDone ? await clients : undefined;
  return { violations, isWithinConditions: meetsConditions(world), decisions, counts: oracle.counts, bill };
}

async function runClients(world: World, { profile, chain, clients }: Scenario): Promise<Bill | undefined> {
  if (profile === 'steady') return sendSteadily(new Client(world, 'steady'));
  if (profile === 'polling') await checkPolling(world);
  const isChosen = (name: Scenario['clients'][number]): boolean => clients.includes(name);
  await Promise.all([
    ...DIRECT_CLIENT_NAMES.filter(isChosen).map((name) => runEverywhere(world, name)),
    ...CLIENT_NAMES.filter(isChosen).map((name) => {
      const [, onEthereum, elsewhere] = CLIENTS[name];
      return (chain === 'ethereum' ? onEthereum : elsewhere)(new Client(world, name));
    }),
  ]);
  return undefined;
}
