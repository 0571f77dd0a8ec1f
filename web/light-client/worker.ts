import { setEnvironmentData } from 'node:worker_threads';
import { Connection } from '#api/client/connection.ts';
import { isOutage } from '#api/client/errors.ts';
import { getGenesis } from '#api/routes/node.ts';
import { proveAccount } from '#api/routes/proofs.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { verifyBalance } from '#sdk/client/verified/balance.ts';
import {
  decodeHeader,
  fromHex,
  parseGenesis,
  parseStateProof,
  type Trust,
  toHex,
  trustGenesis,
  trustHeader,
} from '#sdk/light-client.ts';
import { bestBuild, sharedAs, vectorBuild } from '#wasm/kernel.ts';

/**
 * Runs the light client library (docs/protocol/proofs.md) in a web worker. Each worker
 * verifies one proof.
 */

/** Maps the kernels' build names to their file names next to this worker. */
declare const KERNELS: Readonly<Record<string, string>>;

type ProofDocument = ResponseOf<typeof proveAccount>;

export interface TrustedProof {
  readonly proof: ProofDocument;
  /** The hash of its block, from a source other than the node. */
  readonly blockHash: string;
}

export interface VerifyRequest {
  /** The node that supplies the proof, the changes of the validator set and the genesis file. */
  readonly url: string;
  /** Hex address that the proof must be about. */
  readonly address: string;
  /** The height that it must be about. */
  readonly height: number;
  readonly trusted: TrustedProof | undefined;
  /** The last verified header as canonical bytes, hex. Without it and `trusted`, the genesis validators are trusted. */
  readonly header: string | undefined;
}

export interface FailedVerification {
  /** Missing if the node sent none. */
  readonly proof?: ProofDocument | undefined;
  readonly error: { readonly code: string; readonly message: string };
  /** True if the node did not respond, which says nothing about the balance. */
  readonly isOutage?: boolean;
}

export type Verification = VerifiedBalance | FailedVerification;

export interface VerifiedBalance {
  readonly proof: ProofDocument;
  /** uPOKT, and the height of the verified header. */
  readonly balance: string;
  readonly height: number;
  /** Canonical bytes of the newly trusted header, hex. */
  readonly header: string;
  readonly state_hash: string;
  /** Root of the account trie. */
  readonly root: string;
  readonly signers: number;
  readonly validators: number;
}

addEventListener('message', async ({ data: request }: MessageEvent<VerifyRequest>) => {
  const node = new Connection(request.url);
  let proof = request.trusted?.proof;
  try {
    proof ??= await node.call(proveAccount, { address: request.address, height: request.height });
    postMessage(await verify(node, proof, request));
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    postMessage({ proof, error: { code, message }, isOutage: isOutage(error) } satisfies FailedVerification);
  }
});

async function verify(node: Connection, document: ProofDocument, request: VerifyRequest): Promise<VerifiedBalance> {
  const builds = new Set([bestBuild(), vectorBuild()]);
  await Promise.all([...builds].flatMap((build) => [`ed25519.${build}.wasm`, `trie.${build}.wasm`]).map(loadKernel));
  const proof = parseStateProof(document);
  const { amount, height } = await verifyBalance(node, proof, request.address, await loadTrust(node, request));
  const { stateHash, stateTreeHashes } = decodeHeader(proof.header);
  return {
    proof: document,
    balance: String(amount),
    height: Number(height),
    header: toHex(proof.header),
    state_hash: toHex(stateHash),
    root: toHex(stateTreeHashes.find(({ name }) => name === 'account')!.root),
    signers: proof.commitQc.length === 0 ? 0 : decodeQc(proof.commitQc).signatures.length,
    validators: proof.validators.length,
  };
}

async function loadTrust(node: Connection, { trusted, header }: VerifyRequest): Promise<Trust> {
  if (trusted !== undefined) return { kind: 'block', hash: fromHex(trusted.blockHash) };
  if (header !== undefined) return { kind: 'header', trusted: trustHeader(decodeHeader(fromHex(header))) };
  return trustGenesis(parseGenesis(await node.get(getGenesis.path)));
}

/** Puts a kernel into the environment data, where the threads of a node also look for it. */
async function loadKernel(file: string): Promise<void> {
  const name = KERNELS[file];
  if (name === undefined) return;
  const module = await WebAssembly.compileStreaming(fetch(new URL(name, import.meta.url)));
  setEnvironmentData(sharedAs(file), module);
}
