import type { PlacedHazard } from '#cli/client/review/findings.ts';

/**
 * The subject is the risk's name, with the addresses and figures that make it another risk if they change. It has nothing
 * that differs between founders, such as a path. The texts have no final full stop.
 */
export type Risk = readonly [applies: boolean, subject: string, problem: string, remedy: string, place?: string];

export function toHazards(risks: readonly Risk[]): PlacedHazard[] {
  return risks
    .filter(([applies]) => applies)
    .map(([, subject, problem, remedy, place]) => ({
      code: 'LAUNCH_RISK',
      subject,
      problem,
      remedy,
      ...(place && { place }),
    }));
}
