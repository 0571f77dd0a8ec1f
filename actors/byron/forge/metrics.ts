import type { Registry } from 'prom-client';
import { MetricAliases } from '#actors/byron/metric-aliases.ts';

export type ForgeMetrics = ReturnType<typeof forgeMetrics>;

/** Uses the metric names of cardano-node. */
export function forgeMetrics(registry: Registry) {
  const cardano = new MetricAliases(registry);
  const event = (name: string, help: string, ...others: string[]) =>
    cardano.counter(help, `Forge_${name}_int`, `Forge_${name}_counter`, ...others);
  return {
    aboutToLead: cardano.counter(
      'Slots for which leadership was checked',
      'Forge_forge_about_to_lead_int',
      'Forge_about_to_lead_counter',
    ),
    leader: event(
      'node_is_leader',
      'Slots in which this node was the leader',
      'nodeIsLeaderNum_int',
      'nodeIsLeader_int',
    ),
    notLeader: event('node_not_leader', 'Slots in which this node was not the leader'),
    forged: event('forged', 'Blocks forged', 'blocksForgedNum_int', 'blocksForged_int'),
    adopted: event('adopted', 'Forged blocks that became the tip of the chain'),
    notAdopted: event('didnt_adopt', 'Forged blocks that were not adopted'),
    couldNotForge: event('could_not_forge', 'Slots in which this node was the leader but forged no block'),
    cannotForge: cardano.counter(
      'Leader slots lost to the PBFT signature threshold or to an error',
      'nodeCannotForge_int',
    ),
    missed: cardano.counter('Slots that passed before leadership was checked', 'slotsMissed_int', 'slotsMissedNum_int'),
    lastForged: cardano.gauge('Slot of the last forged block', 'forgedSlotLast_int'),
    enabled: cardano.gauge('1 while this node forges blocks', 'forging_enabled_int'),
  };
}
