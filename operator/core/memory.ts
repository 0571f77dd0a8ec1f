/** The supervisor's limits for a pod's memory limit. The chart has the same rule in templates/_config.tpl. */

const MIN_MB = 64;
/** The node's own default. */
const MAX_MB = 1_024;

/** Parses a quantity that the API server has validated, such as `2Gi`, `1.5G` or `1e9`. */
function parseQuantity(quantity: string | number): number {
  const [, number, prefix = '', binary] = /^(.*?)(?:([kKMGTPE])(i)?)?$/.exec(String(quantity))!;
  if (number!.endsWith('m')) return Number.parseFloat(number!) / 1_000;
  return Number(number) * (binary ? 1_024 : 1_000) ** (prefix === '' ? 0 : 'KMGTPE'.indexOf(prefix.toUpperCase()) + 1);
}

/** One actor may take three quarters of the pod, so the supervisor restarts it before the kernel kills the node. */
export function supervisionLimits(memoryLimit: string | number): { max_external_mb: number; max_heap_mb: number } {
  const share = (divisor: number): number =>
    Math.min(MAX_MB, Math.max(MIN_MB, Math.floor(parseQuantity(memoryLimit) / 2 ** 20 / divisor)));
  return { max_external_mb: share(2), max_heap_mb: share(4) };
}
