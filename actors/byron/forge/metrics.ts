import { Gauge, type Registry } from 'prom-client';

export type ForgeMetrics = ReturnType<typeof forgeMetrics>;

/** Uses the metric names of cardano-node. */
export function forgeMetrics(registry: Registry) {
  const gauge = (name: string, help: string) =>
    new Gauge({ name: `cardano_node_metrics_${name}_int`, help, registers: [registry] });
  return {
    aboutToLead: gauge('Forge_forge_about_to_lead', 'Slots for which leadership was checked'),
    leader: gauge('Forge_node_is_leader', 'Slots in which this node was the leader'),
    notLeader: gauge('Forge_node_not_leader', 'Slots in which this node was not the leader'),
    forged: gauge('Forge_forged', 'Blocks forged'),
    adopted: gauge('Forge_adopted', 'Forged blocks that became the tip of the chain'),
    notAdopted: gauge('Forge_didnt_adopt', 'Forged blocks that were not adopted'),
    couldNotForge: gauge('Forge_could_not_forge', 'Slots in which this node was the leader but forged no block'),
    cannotForge: gauge('nodeCannotForge', 'Leader slots lost to the PBFT signature threshold or to an error'),
    missed: gauge('slotsMissed', 'Slots that passed before leadership was checked'),
  };
}
