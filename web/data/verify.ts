import type { VerifiedBalance, VerifyRequest } from '../light-client/worker.ts';
import { fetchApi } from './api.ts';
import { ApiError } from './query.ts';

/** File name of the light client bundle, next to this one. The build defines it. */
declare const LIGHT_CLIENT: string;

/** The last header that this browser verified on a network, and when its chain of trust started. */
export interface TrustedHeader {
  /** Canonical bytes, hex. */
  readonly header: string;
  readonly height: number;
  readonly since_ms: number;
}

const keyOf = (networkId: string): string => `potoroo trusts ${networkId}`;

export function loadTrustedHeader(networkId: string): TrustedHeader | null {
  const text = localStorage.getItem(keyOf(networkId));
  return text === null ? null : (JSON.parse(text) as TrustedHeader);
}

export function clearTrustedHeader(networkId: string): void {
  localStorage.removeItem(keyOf(networkId));
}

export interface ProofDocument {
  readonly network_id: string;
  readonly height: number;
  readonly block_hash: string;
}

export function fetchProof(address: string): Promise<ProofDocument> {
  return fetchApi<ProofDocument>('v1/proof/account', { address });
}

/**
 * Verifies a proof in a worker. Its header becomes the root of trust for the next proof.
 * @param blockHash trusted hash of the proof's block; empty to use the last verified header, or genesis
 * @throws ApiError with the code of the light client
 */
export async function verify(address: string, proof: ProofDocument, blockHash: string): Promise<VerifiedBalance> {
  const known = loadTrustedHeader(proof.network_id);
  const trust = await (async (): Promise<VerifyRequest['trust']> => {
    if (blockHash !== '') return { kind: 'block', hash: blockHash };
    if (known !== null) return { kind: 'header', header: known.header };
    return { kind: 'genesis', genesis: await (await fetch('v1/genesis')).text() };
  })();
  const proven = await answerOf({ url: new URL('.', document.baseURI).href, proof, address, trust });
  const sinceMs = known !== null && blockHash === '' ? known.since_ms : Date.now();
  const trusted: TrustedHeader = { header: proven.header, height: proof.height, since_ms: sinceMs };
  localStorage.setItem(keyOf(proof.network_id), JSON.stringify(trusted));
  return proven;
}

function answerOf(question: VerifyRequest): Promise<VerifiedBalance> {
  return new Promise<VerifiedBalance>((resolve, reject) => {
    const worker = new Worker(new URL(LIGHT_CLIENT, import.meta.url), { type: 'module' });
    const end = (settle: () => void): void => {
      worker.terminate();
      settle();
    };
    worker.onmessage = ({ data }: MessageEvent<VerifiedBalance | { code: string; message: string }>) =>
      end(() => ('code' in data ? reject(new ApiError(data.code, data.message, false)) : resolve(data)));
    worker.onerror = () =>
      end(() => reject(new ApiError('LIGHT_CLIENT_FAILED', 'The light client did not load.', false)));
    worker.postMessage(question);
  });
}
