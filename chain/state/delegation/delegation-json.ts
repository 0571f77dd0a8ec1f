import { toHex } from '../../encoding/hex.ts';
import type { Delegator } from './delegator.ts';
import type { Profile } from './profile.ts';
import type { VoteOption } from './vote-option.ts';

/** Profiles and delegators as state proofs show them. `delegation-schema.ts` describes each field. */

export interface ProfileJson {
  validator: string;
  name: string;
  website: string;
  commission: number;
  pending: { commission: number; height: number } | null;
}

export interface DelegatorJson {
  address: string;
  positions: {
    validator: string;
    shares: string;
    entries: { amount: string; at_risk: string; slashes: number; release: number }[];
  }[];
  votes: { id: number; option: VoteOption }[];
}

export function profileJson({ validator, name, website, commission, pending }: Profile): ProfileJson {
  const rise = pending && { commission: pending.commission, height: Number(pending.height) };
  return { validator: toHex(validator), name, website, commission, pending: rise };
}

export function delegatorJson({ address, positions, votes }: Delegator): DelegatorJson {
  return {
    address: toHex(address),
    positions: positions.map(({ validator, shares, entries }) => ({
      validator: toHex(validator),
      shares: String(shares),
      entries: entries.map(({ amount, atRisk, slashes, release }) => ({
        amount: String(amount),
        at_risk: String(atRisk),
        slashes,
        release: Number(release),
      })),
    })),
    votes: votes.map(({ id, option }) => ({ id: Number(id), option })),
  };
}
