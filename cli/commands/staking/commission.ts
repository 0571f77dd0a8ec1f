import { InvalidArgumentError } from 'commander';

/** The sign is required, because 0.1 means 10 % in the Cosmos SDK. @returns basis points */
export function parseCommission(text: string): number {
  const percent = Number(/^(\d{1,3}(?:\.\d{1,2})?) ?%$/.exec(text)?.[1]);
  if (percent <= 100) return Math.round(percent * 100);
  throw new InvalidArgumentError('Expected 0% to 100%, with the sign and at most two decimals, such as 7.5%.');
}

export function formatCommission(basisPoints: number): string {
  return `${basisPoints / 100}%`;
}
