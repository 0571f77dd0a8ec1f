import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { P2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { FollowingWorld } from '../testing/following-world.ts';
import { BlockSubscription } from './block-subscription.ts';

it('tells p2p each change of the subscription once, and again after a lost message or a restart', () => {
  const sent: object[] = [];
  let isUp = false;
  const tell = (_type: string, body: object): boolean => isUp && sent.push(body) > 0;
  const subscription = new BlockSubscription({ tell } as unknown as Peer<P2pProtocol>);
  const one = new FollowingWorld([150]);
  const { state } = one.world;
  const update = (): object[] => {
    subscription.update(state);
    return sent.splice(0);
  };
  assert.deepEqual(update(), []);
  isUp = true;
  assert.deepEqual([update(), update()], [[{ isOn: true, source: null }], []]);
  one.grow(3);
  const following = [{ isOn: true, source: one.peers[0]!.address }];
  assert.deepEqual(update(), following);
  subscription.reset();
  assert.deepEqual(update(), following);
});
