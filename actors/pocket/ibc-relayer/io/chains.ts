import { loadKey, readPasswords } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { type ChainConfig, endpointsOf, type IbcRelayerConfig } from '../config.ts';
import { CosmosChain } from './cosmos-chain.ts';
import type { Warn } from './endpoints.ts';
import { PotorooChain } from './potoroo-chain.ts';

/** The chains of ibc.json. Each is connected when it is first used, and its key is read when it is first needed. */
export class Chains {
  readonly #configs: ReadonlyMap<string, ChainConfig>;
  readonly #open = new Map<string, CosmosChain | PotorooChain>();
  readonly #warn: Warn | undefined;
  readonly #keys = new Map<string, Promise<Uint8Array>>();

  /** @param warn is called for rate limits and failovers */
  constructor({ chains }: Pick<IbcRelayerConfig, 'chains'>, warn?: Warn) {
    this.#configs = new Map(Object.entries(chains));
    this.#warn = warn;
  }

  /** @throws IBC_CHAIN_UNKNOWN */
  get(name: string): CosmosChain | PotorooChain {
    return this.#connect(name, name, this.#config(name));
  }

  /** The chain as each of its endpoints alone shows it. @throws IBC_CHAIN_UNKNOWN */
  eachEndpoint(name: string): { host: string; chain: CosmosChain | PotorooChain }[] {
    const config = this.#config(name);
    return endpointsOf(config).map((endpoint, i) => ({
      host: new URL(endpoint.url).host,
      chain: this.#connect(config.fallback_urls.length === 0 ? name : `${name}/${i}`, name, {
        ...config,
        ...endpoint,
        fallback_urls: [],
      }),
    }));
  }

  /** Reads keys and credentials now, so that a bad one is reported before any work begins. @throws KEY_*, CONFIG_* */
  async unlock(names: readonly string[]): Promise<void> {
    for (const name of names) this.get(name);
    // One at a time, because decrypting a key takes 128 MiB.
    for (const name of names) await this.#key(name);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#open.values()].map((chain) => chain.close()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #connect(id: string, name: string, config: ChainConfig): CosmosChain | PotorooChain {
    const key = (): Promise<Uint8Array> => this.#key(name);
    const warn: Warn = (code, message) => this.#warn?.(code, `${name}: ${message}`);
    const chain =
      this.#open.get(id) ??
      (config.type === 'cosmos'
        ? new CosmosChain(name, config, key, warn)
        : new PotorooChain(name, config.url, key, config, warn));
    this.#open.set(id, chain);
    return chain;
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
    return this.#keys.getOrInsertComputed(name, () => readKey(this.#config(name)));
  }
}

/** The 32 secret bytes of a key file: an Ed25519 seed on Potoroo, and a secp256k1 key on a Cosmos chain. */
async function readKey({ key_file, password_file }: ChainConfig): Promise<Uint8Array> {
  return (await loadKey(key_file, ...(password_file === '' ? [] : await readPasswords(password_file)))).seed;
}
