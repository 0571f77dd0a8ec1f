import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BlockHashes } from '#api/routes/blocks.ts';
import { newDevnetKey } from '#config/devnet.ts';
import { createHome } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { loadKey } from '#keys/keystore.ts';
import type { LocalnetLayout } from '#local-network/files.ts';
import { choosePorts, type NodePorts } from '#local-network/ports.ts';
import { loadNodeKey } from '#runtime/io/libp2p/node-key.ts';
import { systemRandom } from '#runtime/random.ts';
import { signerFromKey } from '#sdk/client.ts';
import { type Poll, pauseBetweenPolls, retryUntil } from '#test/support/command.ts';
import { STALL_MS, waitForHeight } from '#test/support/networks/heights.ts';
import { createNode, type Mode } from '#test/support/networks/test-node.ts';
import { DelayedLink } from './link.ts';
import { Member } from './member.ts';
import type { Size } from './sizes.ts';

const PAUSE_MS = 200;
/** A dozen nodes share the cores, and several start at once. An actor that waits for the CPU has not stalled. */
const STALL_TIMEOUT_MS = 60_000;

/** The processes and links of every node that the scenario has had. */
export class Network {
  readonly layout: LocalnetLayout;
  readonly size: Size;
  readonly members: Member[] = [];
  /** The blocks that each retired node had at its end. */
  readonly retiredChains = new Map<Member, readonly BlockHashes[]>();
  /** Exits that the scenario did not cause. */
  readonly #exits: string[] = [];
  readonly #links: DelayedLink[] = [];

  constructor(layout: LocalnetLayout, size: Size) {
    this.layout = layout;
    this.size = size;
  }

  get running(): Member[] {
    return this.members.filter(({ isRunning }) => isRunning);
  }

  /** The unexpected exits of processes, and the crash reports of actors. */
  get crashes(): string[] {
    const directories = this.members.map(({ home }) => home.crashes).filter(existsSync);
    return [...this.#exits, ...directories.flatMap((one) => readdirSync(one).map((name) => join(one, name)))];
  }

  /** Takes over the next home of the local network, and puts a link in front of its node. The node stays stopped. */
  async adopt(name: string, ports: NodePorts, mode: Mode): Promise<Member> {
    const number = this.members.length + 1;
    const home = homeLayout(this.layout.home(number));
    const process = createNode(mode, {
      status: { number, home: home.home, log: join(home.logs, 'node.log'), state: 'stopped', pid: null },
      changed: () => undefined,
      note: (text) => this.#exits.push(`${name}: ${text}`),
    });
    const { publicKey } = await loadNodeKey(loadConfig(home.home).p2p.key_file, systemRandom, 'p2p.key_file');
    const signer = signerFromKey((await loadKey(home.validatorKey)).seed);
    const link = await this.openLink(ports);
    const member = new Member({ name, process, ports, peerId: publicKey.toString(), signer, link });
    member.configure({
      p2p: { announce: [link.multiaddr] },
      database: { snapshot_interval_blocks: this.size.snapshotIntervalBlocks },
      consensus: { snapshot_threshold_blocks: this.size.snapshotThresholdBlocks },
      supervision: { stall_timeout_ms: STALL_TIMEOUT_MS },
    });
    this.members.push(member);
    return member;
  }

  /** As `adopt`, with a new home and a new key. */
  async create(name: string, mode: Mode = 'shared'): Promise<Member> {
    const taken = this.members.map(({ ports }) => ports);
    const ports = (await choosePorts(1, [], taken))[0]!;
    createHome(this.layout.home(this.members.length + 1), {
      config: {
        version: 1,
        p2p: { listen: [`/ip4/127.0.0.1/tcp/${ports.p2p}`] },
        rpc: { port: ports.rpc },
        telemetry: { port: ports.metrics },
      },
      genesis: readFileSync(homeLayout(this.layout.home(1)).genesis, 'utf8'),
      validatorKey: await encodeKeyFile(newDevnetKey().seed, { unencrypted: true }),
    });
    return this.adopt(name, ports, mode);
  }

  async openLink({ p2p }: NodePorts): Promise<DelayedLink> {
    const link = await DelayedLink.open(p2p, this.size.rttMs);
    this.#links.push(link);
    return link;
  }

  /** Starts the nodes, and waits until they have caught up. */
  async start(...members: Member[]): Promise<void> {
    await Promise.all(members.map(({ process }) => process.start()));
    await this.reach(await this.topHeight(), members);
  }

  /** Stops the nodes permanently, and keeps their block hashes for the final comparison. */
  async retire(...members: Member[]): Promise<void> {
    for (const member of members) {
      this.retiredChains.set(member, await this.until(`the blocks of ${member.name}`, () => member.readChain()));
    }
    await Promise.all(members.map(({ process }) => process.stop()));
  }

  async topHeight(): Promise<number> {
    return this.until('a height', async () =>
      Math.max(...(await Promise.all(this.running.map((one) => one.height())))),
    );
  }

  async reach(height: number, members: readonly Member[] = this.running): Promise<void> {
    await Promise.all(members.map(({ client }) => waitForHeight(client, height)));
  }

  /** False if the node has pruned its first blocks, or started from a snapshot. */
  async hasWholeChain({ name, client }: Member): Promise<boolean> {
    const { blocksFrom } = await this.until(`the history of ${name}`, () => client.retention());
    return blocksFrom <= 1n;
  }

  /** Polls until there is a result. A failed request is repeated, and the last failure is reported at the limit. */
  until<T>(what: string, poll: Poll<T>): Promise<T> {
    return retryUntil(what, poll, STALL_MS, pauseBetweenPolls(PAUSE_MS));
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map(({ process }) => process.stop()));
    for (const { client } of this.members) client.close();
    for (const link of this.#links) link.close();
  }
}
