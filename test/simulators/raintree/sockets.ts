import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { planTree } from '#actors/pocket/p2p/core/tree/plan.ts';
import type { TreeMode } from '#actors/pocket/p2p/protocol.ts';
import {
  addressOfValidator,
  frozenClock,
  hexOf,
  type TestNode,
  testGenesis,
  testMesh,
  testNode,
  until,
  untilValidators,
} from '#actors/pocket/p2p/testing/network.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** One broadcast between real hosts. Copies are counted from the bytes on the consensus streams. */
export interface SocketOutcome {
  readonly reached: number;
  readonly repaired: number;
  readonly leader_copies: number;
  readonly leader_bytes: number;
  readonly copies_per_node: number;
  /** Of all hosts together. */
  readonly cpu_ms: number;
}

/** Real p2p hosts in this process, fully meshed over loopback. Host 0 leads. */
export class SocketMesh {
  readonly hosts: TestNode[];
  #height = 0n;

  private constructor(hosts: TestNode[]) {
    this.hosts = hosts;
  }

  /** The hosts join one after the other, which needs one handshake per pair and none that compete for the CPU. */
  static async start(count: number, tree: TreeMode): Promise<SocketMesh> {
    const genesis = testGenesis(count);
    const hosts: TestNode[] = [];
    for (let index = 0; index < count; index++) {
      hosts.push(await testNode({ index, genesis, tree, discover: false, peers: hosts.map(({ address }) => address) }));
      await untilValidators(index, ...hosts);
    }
    return new SocketMesh(hosts);
  }

  /** Two hosts of four validators. Their clock is frozen, so even a slow flood exceeds a rate limit. */
  static async startPair(): Promise<SocketMesh> {
    return new SocketMesh(await testMesh(2, { tree: 'always', discover: false, clock: frozenClock() }));
  }

  async stop(): Promise<void> {
    await Promise.all(this.hosts.splice(0).map((host) => host.stop()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /**
   * Broadcasts a random message at a new height, and waits until every live host has it.
   * @param kills how many hosts stop once the announcements are sent: those with the most children
   */
  async broadcast(sizeBytes: number, kills = 0): Promise<SocketOutcome> {
    const message = new Uint8Array(randomBytes(sizeBytes));
    const leader = this.hosts[0]!;
    const victims = this.#innerHosts(message).slice(0, kills);
    const receivers = this.hosts.filter((host) => host !== leader && !victims.includes(host));
    const height = ++this.#height;
    for (const host of this.hosts) {
      host.received.length = 0;
      host.network.sender.onView(height, 0, [addressOfValidator(0)]);
    }
    const [sentBefore, receivedBefore] = [await sumBytes([leader], 'out'), await sumBytes(receivers, 'in')];
    const cpuBefore = process.cpuUsage();
    leader.network.sender.broadcast(message);
    await nextTurn();
    for (const victim of victims) this.hosts.splice(this.hosts.indexOf(victim), 1);
    const stopped = Promise.all(victims.map((victim) => victim.stop()));
    const copyAt = (host: TestNode) => host.copiesOf(message)[0];
    await until(() => receivers.every(copyAt), 'the broadcast');
    const { user, system } = process.cpuUsage(cpuBefore);
    await stopped;
    const sent = (await sumBytes([leader], 'out')) - sentBefore;
    const received = (await sumBytes(receivers, 'in')) - receivedBefore;
    const author = hexOf(0);
    const sources = receivers.map(({ network }) => network.tree.report().broadcasts.at(-1)?.source);
    return {
      reached: receivers.filter((host) => copyAt(host)?.from === author).length,
      repaired: sources.filter((source) => source === 'neighbour' || source === 'author').length,
      leader_copies: Math.round(sent / sizeBytes),
      leader_bytes: sent,
      copies_per_node: received / sizeBytes / receivers.length,
      cpu_ms: Math.round((user + system) / 1_000),
    };
  }

  /** The members of the message's tree, those with the most children first. */
  #innerHosts(message: Uint8Array): TestNode[] {
    const addresses = this.hosts.map(({ network }) => network.tree.report().self);
    const [, ...members] = planTree(sha256(message), addresses[0]!, addresses.slice(1)).nodes;
    members.sort((a, b) => b.children.length - a.children.length);
    return members.map(({ address }) => this.hosts[addresses.indexOf(address)]!);
  }
}

async function sumBytes(hosts: readonly TestNode[], direction: string): Promise<number> {
  const labels = { protocol: 'consensus', direction };
  const values = await Promise.all(hosts.map((host) => host.metric('potoroo_p2p_bytes_total', labels)));
  return values.reduce((sum, value) => sum + value, 0);
}
