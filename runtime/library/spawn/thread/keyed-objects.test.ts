import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { systemClock } from '../../../clock.ts';
import { SavedClass } from '../store/saved-class.ts';
import { KeyedObjects } from './keyed-objects.ts';

class Note {
  text = '';
}

/** Returns the most objects that were in memory at once. One other object has a call all the time, and must stay. */
function visitKeys(count: number, { key, text }: { key: string; text: string }): number {
  const live = new Set<object>();
  const objects = new KeyedObjects({
    clock: systemClock,
    idleMs: undefined,
    store: { type: new SavedClass(Note), commits: { load: () => undefined, save() {} } },
    create() {
      const note = new Note();
      live.add(note);
      return note;
    },
    dispose: (note) => assert.ok(live.delete(note)),
  });
  const running = objects.begin('running');
  let most = 0;
  for (let at = 0; at < count; at++) {
    const own = `${at}${key}`;
    Object.assign(objects.begin(own), { text });
    objects.returned(own, () => undefined);
    most = Math.max(most, live.size);
  }
  assert.ok(live.has(running));
  return most;
}

describe('saved objects are evicted before they are idle', () => {
  it('if they are many', () => assert.ok(visitKeys(110_000, { key: '', text: '' }) <= 100_001));
  it('if their fields are large', () => assert.ok(visitKeys(80, { key: '', text: 'x'.repeat(1 << 20) }) <= 66));
  it('if their keys are long', () => assert.ok(visitKeys(20_000, { key: 'x'.repeat(4_090), text: '' }) <= 16_400));
});
