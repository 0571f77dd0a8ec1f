import type { TrustedProof, Verification, VerifyRequest } from '../light-client/worker.ts';
import { NODE_URL } from './api.ts';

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
  try {
    return JSON.parse(localStorage.getItem(keyOf(networkId)) ?? 'null') as TrustedHeader | null;
  } catch {
    return null;
  }
}

function storeTrustedHeader(networkId: string, header: TrustedHeader): void {
  try {
    localStorage.setItem(keyOf(networkId), JSON.stringify(header));
  } catch {
    // A browser that blocks storage begins at genesis each time.
  }
}

/**
 * Verifies the balance of a height in a worker. The verified header becomes the root of trust for the next one.
 * @param trusted an earlier proof, and the hash of its block from another source. Without it, a new proof is verified
 * against the last verified header, or genesis
 */
export async function verify(
  networkId: string,
  address: string,
  height: number,
  trusted?: TrustedProof,
): Promise<Verification> {
  const known = trusted === undefined ? loadTrustedHeader(networkId) : null;
  const result = await runWorker({ url: NODE_URL, address, height, trusted, header: known?.header });
  if ('error' in result) return result;
  const latest: TrustedHeader = {
    header: result.header,
    height: result.height,
    since_ms: known?.since_ms ?? Date.now(),
  };
  storeTrustedHeader(networkId, latest);
  return result;
}

async function runWorker(request: VerifyRequest): Promise<Verification> {
  const worker = new Worker(new URL(LIGHT_CLIENT, import.meta.url), { type: 'module' });
  const error = {
    code: 'LIGHT_CLIENT_FAILED',
    message: 'The light client did not load. Try again, or reload the page.',
  };
  return new Promise<Verification>((resolve) => {
    worker.onmessage = ({ data }: MessageEvent<Verification>) => resolve(data);
    worker.onerror = () => resolve({ error });
    worker.postMessage(request);
  }).finally(() => worker.terminate());
}
