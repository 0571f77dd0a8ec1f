import type { ChainIdentity } from '#api/chain-identity.ts';

/** The chain's name, logo and links. The node writes them into the document, so no other name is shown first. */
export const CHAIN: ChainIdentity = JSON.parse(document.querySelector<HTMLMetaElement>('meta[name="chain"]')!.content);
