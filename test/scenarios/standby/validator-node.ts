import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Health } from '#api/routes/node.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { BIN, ONE_THREAD_BIN, retryUntil } from '#test/support/command.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { type CuttableLink, cuttableLink } from '#test/support/faults/cuttable-link.ts';
import { fetchJson } from '#test/support/http.ts';
import { RunningProcess } from '#test/support/running-command.ts';

/** One of a validator's nodes, whose link to the remote signer can be cut. */
export class ValidatorNode {
  readonly layout: HomeLayout;
  readonly name: string;
  readonly link: CuttableLink;
  process!: RunningProcess;
  readonly #script: string;

  private constructor(home: string, link: CuttableLink, isProduct: boolean) {
    this.layout = homeLayout(home);
    this.name = basename(home);
    this.link = link;
    this.#script = isProduct ? BIN : ONE_THREAD_BIN;
  }

  /** The node stays stopped. @param signer its multiaddr */
  static async of(home: string, signer: string, isProduct: boolean): Promise<ValidatorNode> {
    const node = new ValidatorNode(home, await cuttableLink(Number(/tcp\/(\d+)/.exec(signer)![1])), isProduct);
    setConfig(node.layout, { signer: { remote: signer.replace(/tcp\/\d+/, `tcp/${node.link.port}`) } });
    return node;
  }

  start(): void {
    const { home } = this.layout;
    this.process = new RunningProcess([process.execPath, this.#script, 'start', '--home', home], {
      log: `${home}.log`,
    });
  }

  async stop(): Promise<void> {
    this.link.stop();
    this.process?.child.kill('SIGCONT');
    await this.process?.end();
  }

  async role(): Promise<Health['signer_role']> {
    const url = readFileSync(this.layout.rpcAddress, 'utf8').trim();
    return (await fetchJson<Health>(`${url}/v1/health`)).signer_role;
  }

  async becomes(state: 'active' | 'ready'): Promise<void> {
    await retryUntil(`${this.name} is ${state}`, async () => (await this.role())?.state === state);
  }
}
