import { cpSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { BIN, potoroo } from '../command.ts';
import { editConfig } from '../edit-config.ts';
import { RunningProcess } from '../running-command.ts';

/** A peer ID that no node has. */
export const NOBODY = '12D3KooWEyoppNCUx8Yx66oV9fJnriXwCcXwDDUA2kj6vnc6iDEp';

interface SignerStatus {
  readonly peer_id: string;
  readonly verdict: string;
  readonly height: number;
}

async function statusIn({ home }: HomeLayout): Promise<SignerStatus> {
  const { stdout, stderr } = await potoroo('signer', 'status', '--home', home, '--json');
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

/** A node's signer, moved to its own process and home. */
export class MovedSigner {
  readonly home: HomeLayout;
  /** The current or last signer process. */
  process: RunningProcess;
  readonly #peerId: string;
  #bin: string;
  #port = '0';

  private constructor(home: HomeLayout, peerId: string, bin: string) {
    this.home = home;
    this.#peerId = peerId;
    this.#bin = bin;
    this.process = this.serve();
  }

  /**
   * Moves the signer out of a stopped node's home. Resolves when it listens and the node is configured to use it.
   * @param bin the `potoroo` script that serves it
   */
  static async from(node: HomeLayout, directory: string, bin = BIN): Promise<MovedSigner> {
    const home = homeLayout(directory);
    for (const name of ['config.json', 'genesis.json', 'keys']) {
      cpSync(join(node.home, name), join(home.home, name), { recursive: true });
    }
    // A node that has never run has no signer directory.
    if (existsSync(node.signer)) renameSync(node.signer, home.signer);
    rmSync(node.validatorKey);
    const useSigner = (remote: string): void => editConfig(node, (config) => ({ ...config, signer: { remote } }));
    // Any address will do until the node's peer ID is known.
    useSigner(`/ip4/127.0.0.1/tcp/${await refusingPort()}/p2p/${NOBODY}`);
    const signer = new MovedSigner(home, (await statusIn(node)).peer_id, bin);
    const [address, port] = await signer.process.waitForOutput(/\/ip4\/127\.0\.0\.1\/tcp\/(\d+)\/p2p\/12D3KooW\w+/);
    signer.#port = port!;
    useSigner(address);
    return signer;
  }

  /** Starts the signer on its previous port. @param allowed the peer that it signs for; by default its own node */
  serve(allowed = this.#peerId): RunningProcess {
    const addresses = ['--listen', `127.0.0.1:${this.#port}`, '--metrics', '127.0.0.1:0'];
    const command = ['signer', 'serve', '--home', this.home.home, '--allow', allowed, ...addresses];
    this.process = new RunningProcess([process.execPath, this.#bin, ...command]);
    return this.process;
  }

  /** Restarts the signer with the current code. */
  async upgrade(): Promise<void> {
    await this.process.end();
    this.#bin = BIN;
    await this.serve().waitForOutput(/\/p2p\/12D3KooW/);
  }

  status(): Promise<SignerStatus> {
    return statusIn(this.home);
  }
}
