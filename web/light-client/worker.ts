import { setEnvironmentData } from 'node:worker_threads';
import { Connection } from '../../actors/pocket/api/client/connection.ts';
import { decodeQc } from '../../actors/pocket/chain/consensus/consensus.ts';
import { toErrorRecord } from '../../runtime/errors.ts';
import { verifyBalance } from '../../sdk/client/verified-balance.ts';
import {
  decodeHeader,
  fromHex,
  parseGenesis,
  parseStateProof,
  type Trust,
  toHex,
  trustGenesis,
  trustHeader,
} from '../../sdk/light-client.ts';
import { bestBuild, sharedAs, vectorBuild } from '../../wasm/kernel.ts';

/**
 * Runs the light client library (docs/develop/light-client.md) in a web worker. Each worker
 * verifies one proof.
 */

/** Maps the kernels' build names to their file names next to this worker. */
declare const KERNELS: Readonly<Record<string, string>>;

export interface VerifyRequest {
  /** The node that serves the changes of the validator set. */
  readonly url: string;
  /** The response of /v1/proof/account. */
  readonly proof: unknown;
  /** Hex address that the proof must be about. */
  readonly address: string;
  readonly trust:
    | { readonly kind: 'genesis'; readonly genesis: string }
    /** Canonical bytes, hex. */
    | { readonly kind: 'header'; readonly header: string }
    | { readonly kind: 'block'; readonly hash: string };
}

export interface VerifiedBalance {
  /** uPOKT. */
  readonly amount: string;
  /** Canonical bytes of the newly trusted header, hex. */
  readonly header: string;
  readonly state_hash: string;
  /** Root of the account trie. */
  readonly root: string;
  readonly signers: number;
  readonly validators: number;
}

addEventListener('message', ({ data }: MessageEvent<VerifyRequest>) => {
  answer(data).then(postMessage, (error: unknown) => {
    const { code, message } = toErrorRecord(error);
    postMessage({ code, message });
  });
});

async function answer({ url, proof: document, address, trust }: VerifyRequest): Promise<VerifiedBalance> {
  const builds = new Set([bestBuild(), vectorBuild()]);
  await Promise.all([...builds].flatMap((build) => [`ed25519.${build}.wasm`, `trie.${build}.wasm`]).map(loadKernel));
  const proof = parseStateProof(document);
  const { amount } = await verifyBalance(new Connection(url), proof, address, trustOf(trust));
  const { stateHash, stateTreeHashes } = decodeHeader(proof.header);
  return {
    amount: String(amount),
    header: toHex(proof.header),
    state_hash: toHex(stateHash),
    root: toHex(stateTreeHashes.find(({ name }) => name === 'account')!.root),
    signers: proof.commitQc.length === 0 ? 0 : decodeQc(proof.commitQc).signatures.length,
    validators: proof.validators.length,
  };
}

function trustOf(trust: VerifyRequest['trust']): Trust {
  switch (trust.kind) {
    case 'genesis':
      return trustGenesis(parseGenesis(trust.genesis));
    case 'header':
      return { kind: 'header', trusted: trustHeader(decodeHeader(fromHex(trust.header))) };
    case 'block':
      return { kind: 'block', hash: fromHex(trust.hash) };
  }
}

/** Puts a kernel into the environment data, where the threads of a node also look for it. */
async function loadKernel(file: string): Promise<void> {
  const name = KERNELS[file];
  if (name === undefined) return;
  const module = await WebAssembly.compileStreaming(fetch(new URL(name, import.meta.url)));
  setEnvironmentData(sharedAs(file), module);
}
