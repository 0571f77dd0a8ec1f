import { fromHex, toHex } from '../../chain/encoding/hex.ts';
import type { Term } from '../../chain/state/actor.ts';

interface TermText {
  until: string;
  chains: string[];
  stake: string;
  gateways: string[];
}

/** Encodes an actor's terms as the JSON stored in its row. */
export function encodeTermsJson(terms: readonly Term[]): string {
  const texts = terms.map(({ until, chains, stake, gateways }): TermText => {
    return { until: String(until), chains, stake: String(stake), gateways: gateways.map(toHex) };
  });
  return JSON.stringify(texts);
}

export function decodeTermsJson(text: string): Term[] {
  return (JSON.parse(text) as TermText[]).map(({ until, chains, stake, gateways }) => {
    return { until: BigInt(until), chains, stake: BigInt(stake), gateways: gateways.map(fromHex) };
  });
}
