import { CodedError } from '#runtime/errors.ts';

/**
 * V8 reserves 10 GB of address space for each kernel instance. A node has about six, and needs room for more when it
 * serves relays or restarts an actor.
 */
export const NODE_ADDRESS_SPACE_GB = 128;

/**
 * Kernels are instantiated on first use, so under a tight limit a node could start and fail much later, or abort while
 * it starts a thread. @param limitGb null if there is no limit @throws CodedError ADDRESS_SPACE_LIMIT
 */
export function requireAddressSpace(limitGb: number | null): void {
  if (limitGb === null || limitGb >= NODE_ADDRESS_SPACE_GB) return;
  throw new CodedError(
    'ADDRESS_SPACE_LIMIT',
    `The address space is limited to ${limitGb} GB, but a node needs ${NODE_ADDRESS_SPACE_GB} GB, of which it uses little. ` +
      'Remove the limit (ulimit -v, LimitAS=) and limit resident memory instead (MemoryMax=, a container memory limit).',
    { limit_gb: limitGb },
  );
}
