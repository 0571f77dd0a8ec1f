import { InvalidArgumentError } from 'commander';

/** The sign is required, because 0.1 means 10 % in the Cosmos SDK. @returns basis points, or null unless 0% to 100% */
export function parsePercent(text: string): number | null {
  const percent = Number(/^(\d{1,3}(?:\.\d{1,2})?) ?%$/.exec(text)?.[1]);
  return percent <= 100 ? Math.round(percent * 100) : null;
}

/** @returns basis points */
export function parseCommission(text: string): number {
  const basisPoints = parsePercent(text);
  if (basisPoints !== null) return basisPoints;
  throw new InvalidArgumentError('Expected 0% to 100%, with the sign and at most two decimals, such as 7.5%.');
}

export function formatCommission(basisPoints: number): string {
  return `${basisPoints / 100}%`;
}
