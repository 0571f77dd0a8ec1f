import assert from 'node:assert/strict';
import { it } from 'node:test';
import { control, PATIENT, spawn, spawnKeyed, times } from './library.ts';
import type * as Front from './programs/front.ts';
import type Middle from './programs/middle.ts';

const LOOPS = 4;

it('a resize and a disposal end while another module keeps calling objects that call a third', {
  timeout: PATIENT.timeoutMs,
}, async () => {
  const options = { ...PATIENT, concurrency: LOOPS };
  await using back = await spawn<Middle>(import.meta.resolve('./programs/middle.ts'), options);
  await using front = await spawn<typeof Front>(import.meta.resolve('./programs/front.ts'), options);
  const middles = await spawnKeyed<Middle>(import.meta.resolve('./programs/middle.ts'), PATIENT);
  const untilBusy = () =>
    times(LOOPS, async (key) => {
      while ((await middles.for(key).count()) === 0);
    });
  const ends = times(LOOPS, (key) => front.repeat(middles, key, back));
  await untilBusy();
  await control(middles).resize(2);
  await untilBusy();
  await control(middles).stop();
  assert.deepEqual(new Set(await ends), new Set(['ACTOR_DOWN']));
});
