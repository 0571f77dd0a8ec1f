import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { ROOT } from '#test/support/pages.ts';
import { installMetaMask, Snap } from './snap.ts';

const SCOPE = 'solana:5eykt4UsFv8P8NJdTREpY1vzqKqZKvdp';

/** Registers MetaMask's own Wallet Standard adapter in the page. */
const CONTENT_SCRIPT = `
  import { registerSolanaWalletStandard } from '@metamask/solana-wallet-standard';
  import { Buffer as Polyfill } from 'buffer/';
  globalThis.extensionBuffer = Polyfill;
  registerSolanaWalletStandard({
    client: {
      getSession: () => extensionSession(),
      createSession: () => extensionSession(),
      invokeMethod: ({ request }) => extensionSign(request),
      onNotification(listener) {
        const forward = ({ detail }) => listener(detail);
        addEventListener('extension', forward);
        return () => removeEventListener('extension', forward);
      },
    },
  });`;

interface Account {
  readonly id: string;
  /** In Base58. */
  readonly address: string;
}

interface SignRequest {
  readonly params: { readonly message: string; readonly account: { readonly address: string } };
}

/** Stands in for the browser extension, between MetaMask's adapter in the page and its signer. */
export class Extension {
  /** The texts of all dialogs so far. */
  readonly prompts: string[] = [];
  readonly accounts: Account[] = [];
  /** The holder's answer to a dialog. */
  answer: () => boolean | Promise<boolean> = () => true;
  /** Signs another text, and claims to have signed the requested one. */
  signsOtherBytes = false;
  readonly #page: Page;
  readonly #snap: Snap;
  #selected = 0;

  constructor(page: Page, mnemonic: string) {
    this.#page = page;
    this.#snap = new Snap(mnemonic, async (dialog) => {
      this.prompts.push(dialog);
      return this.answer();
    });
  }

  /** Creates two accounts. The page has the wallet from its next load. */
  async install(): Promise<void> {
    while (this.accounts.length < 2)
      this.accounts.push(await this.#snap.call<Account>('keyring_createAccount', { options: {} }));
    await this.installIn(this.#page);
  }

  /** Gives a tab the same wallet, from its next load. */
  async installIn(page: Page): Promise<void> {
    await page.exposeFunction('extensionSign', (request: SignRequest) => this.#sign(request));
    await page.exposeFunction('extensionSession', () => ({
      sessionScopes: { [SCOPE]: { accounts: [`${SCOPE}:${this.accounts[this.#selected]!.address}`] } },
    }));
    await page.addInitScript(await bundleContentScript());
  }

  async select(index: number): Promise<void> {
    this.#selected = index;
    const notification = { method: 'metamask_accountsChanged', params: [this.accounts[index]!.address] };
    await this.#page.evaluate((detail) => dispatchEvent(new CustomEvent('extension', { detail })), {
      params: { notification },
    });
  }

  async #sign(request: SignRequest): Promise<object> {
    const { params } = request;
    const message = this.signsOtherBytes ? btoa(`${atob(params.message)}.`) : params.message;
    const { result } = await this.#snap.call<{ result: object }>('keyring_submitRequest', {
      id: randomUUID(),
      origin: new URL(this.#page.url()).origin,
      scope: SCOPE,
      account: this.accounts.find(({ address }) => address === params.account.address)!.id,
      request: { ...request, params: { ...params, message } },
    });
    return { ...result, signedMessage: params.message };
  }
}

async function bundleContentScript(): Promise<string> {
  // esbuild finds its binary only from its own directory.
  const { build } = createRequire(join(ROOT, 'package.json'))('esbuild') as typeof import('esbuild');
  const { outputFiles } = await build({
    stdin: { contents: CONTENT_SCRIPT, resolveDir: installMetaMask() },
    nodePaths: [join(ROOT, 'node_modules')],
    // A global Buffer would hide that the page depends on one.
    define: { Buffer: 'extensionBuffer' },
    bundle: true,
    write: false,
  });
  return outputFiles[0]!.text;
}
