import { stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { propose } from '#actors/pocket/utility/testing/groups.ts';
import { signKeyProof } from '#chain/transactions/key-proof.ts';
import type { KeyProof } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { HOLDER, HOSTILE_GROUPS, MINIMUM_STAKE, USER } from '../world/cast.ts';
import type { World } from '../world/world.ts';
import type { Tactic } from './tactic.ts';

/** Stakes the listed keys of others, by itself or through a group. */
export function stealKeys(world: World, random: RandomSource): Tactic {
  const { chain, keys } = world;
  const { address: group } = HOSTILE_GROUPS[0]!;
  /** What it could have: a proof for another output or network, an expired one, or one by another key. */
  const staleProof = ({ seed }: TestKey, output: Uint8Array): KeyProof => {
    const terms = { networkId: world.networkId, output, height: chain.height + 1n };
    if (random.happens(0.2)) return signKeyProof(HOLDER.seed, terms);
    const flaw = random.pick([{ output: USER.address }, { networkId: 'rehearsal' }, { height: chain.height - 1n }]);
    return { ...signKeyProof(seed, { ...terms, ...flaw }), ...(random.happens(0.3) && { height: terms.height }) };
  };
  return {
    submit() {
      if (chain.params.get('validator_allow_list') === '' || world.awaitsUpgrade || !random.happens(0.2)) return [];
      const key = keys.spare.find(({ hex }) => !chain.actors.has(hex));
      if (key === undefined) return [];
      const signer = random.pick([HOLDER.address, group]);
      const proof = chain.height > 1n && random.happens(0.7) && { keyProof: staleProof(key, signer) };
      const stake = { ...stakeOf(key, MINIMUM_STAKE), output: signer, signer, ...proof };
      return [world.sign(signer === group ? propose(HOLDER, stake) : stake)];
    },
  };
}
