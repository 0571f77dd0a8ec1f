import { memoryLimits } from '../../config/machine-defaults.ts';

/** Parses a quantity that the API server has validated, such as `2Gi`, `1.5G` or `1e9`. */
export function parseQuantity(quantity: string | number): number {
  const [, number, prefix = '', binary] = /^(.*?)(?:([kKMGTPE])(i)?)?$/.exec(String(quantity))!;
  if (number!.endsWith('m')) return Number.parseFloat(number!) / 1_000;
  return Number(number) * (binary ? 1_024 : 1_000) ** (prefix === '' ? 0 : 'KMGTPE'.indexOf(prefix.toUpperCase()) + 1);
}

/** The supervisor's limits for a pod's memory limit. */
export function supervisionLimits(memoryLimit: string | number): ReturnType<typeof memoryLimits> {
  return memoryLimits(parseQuantity(memoryLimit) / 2 ** 20);
}
