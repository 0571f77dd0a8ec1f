import { sha256 } from '../../../../wasm/hash/hash.ts';
import { BLOCK_VERSION, blockHash, bodyRoot, type Header } from '../../chain/blocks/block.ts';
import { validatorSetHash } from '../../chain/consensus/validators.ts';
import { type FullGenesis, type Genesis, genesisJson, genesisValidators } from '../../chain/genesis/genesis.ts';
import type { Actor } from '../../chain/state/actor.ts';
import { RECORD_KINDS, type RecordTree, type RecordTypes } from '../../chain/state/records.ts';
import { accountEntries, actorEntries, paramEntries, valueEntries } from './entries.ts';
import { StateTries } from './tries.ts';

export interface GenesisRecord {
  readonly tree: RecordTree;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Block 0 and its state. */
export interface GenesisBlock {
  readonly header: Header;
  readonly hash: Uint8Array;
  /** The canonical genesis file, whose hash is `parentHash`. */
  readonly json: string;
  readonly tries: StateTries;
}

/**
 * Block 0 has no proposer, QC or transactions. Its parent hash is the SHA-256 of the canonical genesis file, so every
 * block hash commits to the whole file, including intervals and limits.
 */
export function genesisBlock(genesis: FullGenesis): GenesisBlock {
  const json = genesisJson(genesis);
  const tries = genesisTries(genesis);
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
  return { header, hash: blockHash(header), json, tries };
}

export function genesisActors(genesis: Genesis): Actor[] {
  return [
    ...genesis.applications,
    ...genesis.servicers,
    ...genesis.fishermen,
    ...genesis.validators,
    ...genesis.gateways,
  ];
}

/** The services, report cards and groups of the file, as trie values. */
export function genesisRecords({ services, reportCards, groups }: Genesis): GenesisRecord[] {
  return [
    ...encodeRecords('service', services),
    ...encodeRecords('card', reportCards),
    ...encodeRecords('group', groups),
  ];
}

function encodeRecords<T extends RecordTree>(tree: T, records: readonly RecordTypes[T][]): GenesisRecord[] {
  const { key, encode } = RECORD_KINDS[tree];
  return records.map((record) => ({ tree, key: key(record), value: encode(record) }));
}

/** @param json the canonical genesis file */
export function genesisHash(json: string): Uint8Array {
  return sha256(new TextEncoder().encode(json));
}

function genesisTries(genesis: FullGenesis): StateTries {
  return StateTries.empty().update({
    account: accountEntries(genesis.accounts),
    pool: accountEntries(genesis.pools),
    params: paramEntries([...genesis.params].map(([name, value]) => ({ name, value, height: 0n }))),
    ...actorEntries({ actors: genesisActors(genesis), removedActors: [] }),
    ...valueEntries(genesisRecords(genesis)),
  });
}
