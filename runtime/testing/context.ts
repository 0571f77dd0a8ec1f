import { pino } from 'pino';
import { Registry } from 'prom-client';
import { systemClock } from '../clock.ts';
import { systemRandom } from '../random.ts';

/** The context of an actor that a test runs without a supervisor. The test adds `peer`. */
export function testContext<C>(name: string, config: C) {
  return {
    name,
    incarnation: 1,
    config,
    clock: systemClock,
    random: systemRandom,
    log: pino({ level: 'silent' }),
    metrics: new Registry(),
    emit: () => undefined,
    observe: async () => [],
    fail: (error: unknown) => {
      throw error;
    },
  };
}
