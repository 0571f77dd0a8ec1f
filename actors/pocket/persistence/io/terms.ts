import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Term } from '#chain/state/actor.ts';
import { type ActorOptionsJson, actorOptionsJson, parseActorOptionsJson } from '#chain/state/actor-options.ts';

interface TermText extends ActorOptionsJson {
  until: string;
  chains: string[];
  stake: string;
  gateways: string[];
}

/** Encodes an actor's terms as the JSON stored in its row. */
export function encodeTermsJson(terms: readonly Term[]): string {
  const texts = terms.map(
    ({ until, chains, stake, gateways, ...options }): TermText => ({
      until: String(until),
      chains,
      stake: String(stake),
      gateways: gateways.map(toHex),
      ...actorOptionsJson(options),
    }),
  );
  return JSON.stringify(texts);
}

export function decodeTermsJson(text: string): Term[] {
  return (JSON.parse(text) as TermText[]).map(({ until, chains, stake, gateways, ...options }) => ({
    until: BigInt(until),
    chains,
    stake: BigInt(stake),
    gateways: gateways.map(fromHex),
    ...parseActorOptionsJson(options),
  }));
}
