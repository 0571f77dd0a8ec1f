import { join } from 'node:path';
import { BIN, ONE_THREAD_BIN } from '#test/support/command.ts';
import type { Container } from './objects.ts';

/** With this tag, a node runs as users run it. With others, its actors share one thread, which is cheaper. */
export const THREADED_TAG = 'threaded';

/**
 * The script that stands in for a container's image. Undefined for an image that cannot be pulled.
 * @param released a built checkout of release 0.5.0
 */
export function entryPointOf({ image, args }: Container, released: string | undefined): string | undefined {
  const [repository, tag] = image.split('/').at(-1)!.split(/[:@]/);
  if (tag === 'missing') return undefined;
  if (repository === 'potoroo-operator') return join(BIN, '../../operator/dist/main.js');
  if (repository !== 'potoroo') return undefined;
  if (tag === '0.5.0') return released && join(released, 'bin/potoroo');
  return args?.includes('start') && tag !== THREADED_TAG ? ONE_THREAD_BIN : BIN;
}
