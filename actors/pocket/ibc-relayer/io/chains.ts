import { CodedError } from '../../../../runtime/errors.ts';
import { loadKey, readPasswords } from '../../keys/keystore.ts';
import type { ChainConfig, IbcRelayerConfig, Link } from '../config.ts';
import type { Chain } from '../core/chain.ts';
import { CosmosChain } from './cosmos-chain.ts';
import { PotorooChain } from './potoroo-chain.ts';

/** The chains of ibc.json. Each is connected when it is first used, and its key is read when it is first needed. */
export class Chains {
  readonly #configs: ReadonlyMap<string, ChainConfig>;
  readonly #open = new Map<string, Chain>();
  readonly #keys = new Map<string, Promise<Uint8Array>>();

  constructor({ chains }: Pick<IbcRelayerConfig, 'chains'>) {
    this.#configs = new Map(Object.entries(chains));
  }

  /** @throws IBC_CHAIN_UNKNOWN */
  get(name: string): Chain {
    const config = this.#config(name);
    const key = (): Promise<Uint8Array> => this.#key(name);
    const chain =
      this.#open.get(name) ??
      (config.type === 'cosmos' ? new CosmosChain(name, config, key) : new PotorooChain(name, config.url, key));
    this.#open.set(name, chain);
    return chain;
  }

  /** Reads the keys for these links now, so that a bad one is reported before any work begins. @throws KEY_* */
  async unlock(links: readonly Link[]): Promise<void> {
    // One at a time, because decrypting a key takes 128 MiB.
    for (const { chain } of links.flatMap(({ a, b }) => [a, b])) await this.#key(chain);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#open.values()].map((chain) => chain.close()));
  }

  #config(name: string): ChainConfig {
    const config = this.#configs.get(name);
    if (config !== undefined) return config;
    const known = [...this.#configs.keys()].join(', ') || 'none';
    throw new CodedError(
      'IBC_CHAIN_UNKNOWN',
      `There is no chain ${name} (known: ${known}). Add it with \`potoroo ibc add-chain\`.`,
    );
  }

  #key(name: string): Promise<Uint8Array> {
    const key = this.#keys.get(name) ?? readKey(this.#config(name));
    this.#keys.set(name, key);
    return key;
  }
}

/** The 32 secret bytes of a key file: an Ed25519 seed on Potoroo, and a secp256k1 key on a Cosmos chain. */
async function readKey({
  key_file,
  password_file,
}: Pick<ChainConfig, 'key_file' | 'password_file'>): Promise<Uint8Array> {
  return (await loadKey(key_file, ...(password_file === '' ? [] : await readPasswords(password_file)))).seed;
}
