import type { BlockHashes } from '#api/routes/blocks.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import type { NodePorts } from '#local-network/ports.ts';
import type { LocalSigner } from '#sdk/client.ts';
import { allBlockHashes, latestHeight } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { type ConfigChanges, setConfig } from '#test/support/edit-config.ts';
import type { TestNode } from '#test/support/networks/test-node.ts';
import type { DelayedLink } from './link.ts';

interface MemberOptions {
  readonly name: string;
  readonly process: TestNode;
  readonly ports: NodePorts;
  readonly peerId: string;
  /** Its validator key. */
  readonly signer: LocalSigner;
  /** The link through which peers reach it. */
  readonly link: DelayedLink;
}

/** One node of the scenario. */
export class Member {
  readonly name: string;
  readonly process: TestNode;
  readonly ports: NodePorts;
  readonly peerId: string;
  readonly signer: LocalSigner;
  readonly link: DelayedLink;
  readonly home: HomeLayout;
  readonly client: NodeClient;

  constructor(options: MemberOptions) {
    this.name = options.name;
    this.process = options.process;
    this.ports = options.ports;
    this.peerId = options.peerId;
    this.signer = options.signer;
    this.link = options.link;
    this.home = homeLayout(options.process.status.home);
    this.client = new NodeClient(`http://127.0.0.1:${options.ports.rpc}`, { connections: 16 });
  }

  get isRunning(): boolean {
    return this.process.status.state === 'running';
  }

  /** What its peers dial. */
  get multiaddr(): string {
    return `${this.link.multiaddr}/p2p/${this.peerId}`;
  }

  /** Sets these keys for the next start, and keeps the others. */
  configure(changes: ConfigChanges): void {
    setConfig(this.home, changes);
  }

  height(): Promise<number> {
    return latestHeight(this.client);
  }

  /** The hashes of all blocks that it has. */
  async readChain(): Promise<BlockHashes[]> {
    const { blocksFrom, latest } = await this.client.retention();
    const chain: BlockHashes[] = [];
    for await (const block of allBlockHashes(this.client, Number(blocksFrom), Number(latest))) chain.push(block);
    return chain;
  }
}
