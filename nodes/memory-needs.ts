/** The memory that actors take if they fill the caches and buffers that the configuration allows them. */

import { BALANCE_COPY_BYTES } from '#actors/pocket/rpc/config.ts';
import type { NodeConfig } from '#config/schema.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Machine } from '#runtime/io/process/machine.ts';
import type { ChildSpec, GroupSpec } from '#runtime/supervision/child-spec.ts';

/** What an actor uses besides the data that a key limits. */
const BASE_MB = 48;

interface Need {
  readonly actor: string;
  readonly key: string;
  readonly bytes: number;
  /** The most that the actor then holds in its heap and in buffers, as multiples of `bytes`. */
  readonly heap: number;
  readonly external: number;
  /** What it holds in ordinary use, as such a multiple: a cache is always full, and a buffer is nearly empty. */
  readonly usual: number;
}

function needsOf({ gateway, servicer, rpc, utility, database }: NodeConfig): Need[] {
  const need = (actor: string, key: string, bytes: number, shares: Partial<Need>): Need => {
    return { actor, key, bytes, heap: 0, external: 0, usual: 0, ...shares };
  };
  return [
    need('gateway', 'gateway.cache_bytes', gateway.cache_bytes, { heap: 1.25, usual: 1 }),
    // These two keys limit each kind of data separately. A servicer's fourth kind is what arrives from its backends.
    // A gateway's heap holds its parsed requests, and the params of its filters and subscriptions.
    need('gateway', 'gateway.max_buffered_bytes', gateway.max_buffered_bytes, { heap: 2.5, external: 3 }),
    need('servicer', 'servicer.max_buffered_bytes', servicer.max_buffered_bytes, { external: 4 }),
    need('rpc', 'rpc.max_buffered_bytes', rpc.max_buffered_bytes, { heap: 2, external: 1 }),
    // A dropped copy may not be collected before the next one is made.
    need('rpc', 'the copy of the balances', BALANCE_COPY_BYTES, { external: 2 }),
    need('utility', 'utility.max_bytes', utility.max_bytes, { heap: 3, external: 3, usual: 3 }),
    need('persistence', 'database.proof_memory_mb', database.proof_memory_mb * 2 ** 20, { external: 2, usual: 1 }),
  ];
}

/** Refuses a configuration with which these actors would outgrow the machine. @throws MEMORY_TOO_SMALL */
export function requireMemory(actors: readonly string[], config: NodeConfig, { memory_mb }: Machine): void {
  const needs = needsOf(config).filter(({ actor }) => actors.includes(actor));
  const oversized = needs.find(({ bytes }) => toMb(bytes) > memory_mb);
  if (oversized) throw tooSmall([oversized], toMb(oversized.bytes), memory_mb);
  const lasting = needs.filter(({ usual }) => usual > 0);
  if (totalMb(lasting, 'usual') > memory_mb) throw tooSmall(lasting, totalMb(lasting, 'usual'), memory_mb);
}

/** Raises the memory limits of actors that would otherwise be restarted for using what the configuration allows. */
export function withMemoryNeeds(groups: readonly GroupSpec[], config: NodeConfig): GroupSpec[] {
  const needs = needsOf(config);
  return groups.map((group) => ({ ...group, children: group.children.map((spec) => withRoom(spec, needs)) }));
}

function withRoom(spec: ChildSpec, needs: readonly Need[]): ChildSpec {
  const own = needs.filter(({ actor }) => actor === spec.name);
  const maxHeapMb = Math.max(spec.limits.maxHeapMb, BASE_MB + totalMb(own, 'heap'));
  const maxExternalMb = Math.max(spec.limits.maxExternalMb, BASE_MB + totalMb(own, 'external'));
  return { ...spec, limits: { ...spec.limits, maxHeapMb, maxExternalMb } };
}

function totalMb(needs: readonly Need[], share: 'heap' | 'external' | 'usual'): number {
  return toMb(needs.reduce((sum, need) => sum + need.bytes * need[share], 0));
}

function toMb(bytes: number): number {
  return Math.ceil(bytes / 2 ** 20);
}

function tooSmall(needs: readonly Need[], neededMb: number, memoryMb: number): CodedError {
  const keys = needs.map(({ key }) => key);
  return new CodedError(
    'MEMORY_TOO_SMALL',
    `The configuration needs ${neededMb} MiB for ${keys.join(', ')}, but this machine or container has ${memoryMb} MiB. Lower a value, or add memory.`,
    { keys, needed_mb: neededMb, memory_mb: memoryMb },
  );
}
