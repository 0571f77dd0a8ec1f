import { cpSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { BIN, potoroo, potorooJson } from '../command.ts';
import { editConfig } from '../edit-config.ts';
import { RunningProcess } from '../running-command.ts';

interface SignerStatus {
  readonly verdict: string;
  readonly height: number;
}

async function statusIn({ home }: HomeLayout): Promise<SignerStatus> {
  const { stdout, stderr } = await potoroo('signer', 'status', '--home', home, '--json');
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

/** For a node that has never run. */
async function moveEmptyRecord(from: HomeLayout, to: HomeLayout): Promise<void> {
  const file = join(to.home, 'record.json');
  await potorooJson('signer', 'export', '--home', from.home, '--out', file);
  await potorooJson('signer', 'import', file, '--home', to.home, '--yes');
  rmSync(from.signer, { recursive: true });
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
    if (existsSync(join(node.signer, 'record'))) renameSync(node.signer, home.signer);
    else await moveEmptyRecord(node, home);
    rmSync(node.validatorKey);
    const signer = new MovedSigner(home, (await potorooJson('signer', 'id', '--home', node.home)).peer_id, bin);
    const [address, port] = await signer.process.waitForOutput(/\/ip4\/127\.0\.0\.1\/tcp\/(\d+)\/p2p\/12D3KooW\w+/);
    signer.#port = port!;
    editConfig(node, (config) => ({ ...config, signer: { remote: address } }));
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
