import { BLOCK_VERSION, blockHash, bodyRoot, type Header } from '#chain/blocks/block.ts';
import { validatorSetHash } from '#chain/consensus/validators.ts';
import { type FullGenesis, genesisJson, genesisValidators } from '#chain/genesis/genesis.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { StateTries } from '../tries.ts';

/** Block 0. */
export interface GenesisBlock {
  readonly header: Header;
  readonly hash: Uint8Array;
  /** The canonical genesis file, whose hash is `parentHash`. */
  readonly json: string;
}

/**
 * Block 0 has no proposer, QC or transactions. Its parent hash is the SHA-256 of the canonical genesis file, so every
 * block hash commits to the whole file, including intervals, limits and the hash of its state file.
 */
export function genesisBlock(genesis: FullGenesis, tries: StateTries): GenesisBlock {
  const json = genesisJson(genesis);
  const validators = validatorSetHash(genesisValidators(genesis));
  const none = new Uint8Array();
  const header: Header = {
    height: 0n,
    networkId: genesis.networkId,
    stateHash: tries.stateHash,
    prevStateHash: none,
    proposerAddress: none,
    quorumCertificate: none,
    timestamp_ms: genesis.genesisTime_ms,
    stateTreeHashes: tries.treeHashes,
    valSetHash: validators,
    nextValSetHash: validators,
    version: BLOCK_VERSION,
    parentHash: genesisHash(json),
    bodyRoot: bodyRoot([]),
  };
  return { header, hash: blockHash(header), json };
}

/** @param json the canonical genesis file */
export function genesisHash(json: string): Uint8Array {
  return sha256(new TextEncoder().encode(json));
}
