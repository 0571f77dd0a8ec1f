import { type NodeConfigInput, nodeConfigSchema } from '#config/schema.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';

/**
 * How many times slower than usual the nodes of a local network run, because they share the machine. It is 1 up to four
 * nodes per core, for which the default timeouts have enough margin.
 */
export function slowdownOf(nodes: number, cores = thisMachine().cores): number {
  return nodes <= 4 * cores ? 1 : Math.ceil(nodes / (2 * cores));
}

/**
 * Timeouts for nodes that wait for the CPU. With the defaults, rounds would time out, messages would be resent and
 * actors would be restarted as stalled, all of which adds load.
 */
export function scaledTimeouts(slowdown: number): Pick<NodeConfigInput, 'consensus' | 'supervision'> {
  if (slowdown === 1) return {};
  const { consensus, supervision } = nodeConfigSchema.parse({ version: 1 });
  return {
    consensus: { timeout_ms: slowdown * consensus.timeout_ms, resend_ms: slowdown * consensus.resend_ms },
    supervision: { stall_timeout_ms: slowdown * supervision.stall_timeout_ms },
  };
}
