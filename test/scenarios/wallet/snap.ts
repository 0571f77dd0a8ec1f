/** MetaMask's signer of Solana accounts, unchanged. The packages in metamask/ are installed only for this scenario. */

import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { copyFileSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { type Context, createContext, runInContext } from 'node:vm';
import { cached, digestOf } from '#test/support/cache.ts';
import { ROOT } from '#test/support/pages.ts';

const PACKAGE = join(ROOT, 'test/scenarios/wallet/metamask');

/** Returns the directory of the installed package. */
export function installMetaMask(): string {
  return cached(`metamask-${digestOf(join(PACKAGE, 'package-lock.json'))}`, (cwd) => {
    for (const name of ['package.json', 'package-lock.json']) copyFileSync(join(PACKAGE, name), join(cwd, name));
    const options = { cwd };
    execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'], options);
  });
}

type Tree = { [key: string]: Tree | undefined };
type Element = string | null | readonly Element[] | { readonly props?: { readonly children?: Element } };

/** The parameters of all calls from the Snap to the extension. */
interface HostParams {
  readonly key?: string;
  readonly value: Tree;
  readonly path: readonly string[];
  readonly curve: string;
  readonly ui: Element;
}

/** The Snap names public hosts, so it runs in a context that has no way to reach a network. */
export class Snap {
  readonly #mnemonic: string;
  readonly #confirm: (dialog: string) => Promise<boolean>;
  readonly #context: Context;
  readonly #state: Tree = {};
  #dialog = '';

  constructor(mnemonic: string, confirm: (dialog: string) => Promise<boolean>) {
    this.#mnemonic = mnemonic;
    this.#confirm = confirm;
    const request = async ({ method, params }: { method: string; params: HostParams }) =>
      this.#copyIn(await this.#serve(method, params));
    this.#context = createContext({
      ...{ AbortController, ArrayBuffer, EventTarget, TextDecoder, TextEncoder, Uint8Array, URL, URLSearchParams },
      ...{ atob, btoa, clearTimeout, setTimeout },
      // The Snap patches `subtle`, so it must not get that of this process.
      crypto: {
        randomUUID,
        getRandomValues: crypto.getRandomValues.bind(crypto),
        subtle: { digest: crypto.subtle.digest.bind(crypto.subtle) },
      },
      fetch: () => Promise.reject(new Error('The test gives the wallet no network.')),
      module: {},
      snap: { request },
    });
    const bundle = join(installMetaMask(), 'node_modules/@metamask/solana-wallet-snap/dist/bundle.js');
    runInContext('globalThis.self = globalThis', this.#context);
    runInContext(readFileSync(bundle, 'utf8'), this.#context);
  }

  /** A request of MetaMask's keyring API. */
  call<T>(method: string, params: object): Promise<T> {
    const request = { jsonrpc: '2.0', id: randomUUID(), method, params };
    return this.#context.module.exports.onKeyringRequest(this.#copyIn({ origin: 'metamask', request }));
  }

  /** The Snap's validators accept only objects of its own context. */
  #copyIn(value: unknown): unknown {
    return runInContext('JSON', this.#context).parse(JSON.stringify(value ?? null));
  }

  #serve(method: string, params: HostParams): unknown {
    const keys = params?.key?.split('.') ?? [];
    switch (method) {
      case 'snap_getState':
        return keys.reduce<Tree | undefined>((tree, key) => tree?.[key], this.#state);
      case 'snap_setState':
        return setIn(this.#state, keys, params.value);
      case 'snap_getPreferences':
        return { locale: 'en', currency: 'usd' };
      case 'snap_listEntropySources':
        return [{ id: 'words', name: 'Words', type: 'mnemonic', primary: true }];
      case 'snap_getBip32Entropy':
        return this.#derive(params);
      case 'snap_createInterface':
        this.#dialog = textOf(params.ui);
        return randomUUID();
      case 'snap_dialog':
        return this.#confirm(this.#dialog);
      default:
        return null;
    }
  }

  #derive({ path: [, ...steps], curve }: HostParams): Promise<unknown> {
    const { SLIP10Node } = createRequire(join(installMetaMask(), 'package.json'))('@metamask/key-tree');
    const derivationPath = [`bip39:${this.#mnemonic}`, ...steps.map((step) => `slip10:${step}`)];
    return SLIP10Node.fromDerivationPath({ curve, derivationPath });
  }
}

function setIn(tree: Tree, [key, ...rest]: readonly string[], value: Tree): void {
  tree[key!] = rest.length === 0 ? value : (tree[key!] ?? {});
  if (rest.length > 0) setIn(tree[key!]!, rest, value);
}

function textOf(element: Element | undefined): string {
  if (!element || typeof element !== 'object') return element ? `${element}\n` : '';
  return 'map' in element ? element.map(textOf).join('') : textOf(element.props?.children);
}
