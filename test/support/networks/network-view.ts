import { readdirSync } from 'node:fs';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { type NodeCommand, sendNodeCommand } from '#local-network/control.ts';
import {
  type LocalnetLayout,
  type LocalnetStatus,
  localnetLayout,
  type NodeStatus,
  readStatus,
} from '#local-network/files.ts';
import { exampleCall } from '#local-network/setup/relays.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { type Poll, potorooJson, retryUntil } from '../command.ts';
import { fetchJson } from '../http.ts';
import { STALL_MS, waitForHeight } from './heights.ts';

/** The network in a directory, observed from outside. Nodes are numbered from 1. */
export abstract class NetworkView {
  readonly directory: string;
  readonly layout: LocalnetLayout;
  /** By URL. Their idle connections close by themselves. */
  readonly #clients = new Map<string, NodeClient>();

  constructor(directory: string) {
    this.directory = directory;
    this.layout = localnetLayout(directory);
  }

  /** What the network has reported, for the message of a failure. */
  abstract get output(): string;

  /** Throws if waiting is pointless. */
  abstract assertRunning(): void;

  get status(): LocalnetStatus {
    return readStatus(this.layout);
  }

  get nodes(): readonly NodeStatus[] {
    return this.status.nodes;
  }

  node(number: number): NodeStatus {
    return this.nodes[number - 1]!;
  }

  home(number: number): HomeLayout {
    return homeLayout(this.node(number).home);
  }

  client(number: number): NodeClient {
    const url = this.node(number).rpc_url;
    return this.#clients.getOrInsertComputed(url, () => new NodeClient(url, { connections: 16 }));
  }

  /** The addresses of the funded accounts. */
  get accounts(): string[] {
    return readdirSync(this.layout.accounts).map((name) => name.replace('.json', ''));
  }

  /** Runs a command on this network that must succeed, and returns its JSON output. */
  json(...parameters: string[]) {
    return potorooJson(...parameters, '--dir', this.directory);
  }

  /** Stops, kills or starts these nodes at once. */
  async control(action: NodeCommand['action'], ...numbers: number[]): Promise<void> {
    await Promise.all(numbers.map((node) => sendNodeCommand(this.layout, { action, node })));
  }

  /** The response of a node's API, whatever its status. A request with a body is a POST. */
  query<T>(number: number, path: string, body?: object): Promise<T> {
    return fetchJson(this.node(number).rpc_url + path, body);
  }

  /** Like `retryUntil`, but gives up if the network exits, and reports its output. */
  until<T>(what: string, poll: Poll<T>): Promise<T> {
    return retryUntil(what, poll, STALL_MS, () => this.assertRunning()).catch((error: Error) => {
      throw this.#withOutput(what, error);
    });
  }

  allRunning(): Promise<readonly NodeStatus[]> {
    return this.until('all nodes run', () =>
      this.nodes.every(({ state }) => state === 'running') ? this.nodes : undefined,
    );
  }

  /** Retries until the node responds, because its database may be down or slow. */
  height(number: number): Promise<number> {
    return this.until(`the height of node ${number}`, () => latestHeight(this.client(number)));
  }

  /** Sends the example relay that the network prints, and returns the HTTP status. */
  async relay(): Promise<number> {
    const response = await fetch(exampleCall(this.status.relays!).split(' ')[1]!);
    await response.text();
    return response.status;
  }

  /** Resolves once these nodes, or all, have committed that height. It makes no block, and fails if a node stalls. */
  async reaches(goal: number, numbers?: readonly number[]): Promise<void> {
    // Until a network has started, its file may be missing or have the ports of an earlier run.
    const nodes = await this.until('the network starts', () => this.status.pid !== null && this.nodes);
    const reach = (number: number) => waitForHeight(this.client(number), goal, () => this.assertRunning());
    await Promise.all((numbers ?? nodes.map(({ number }) => number)).map(reach)).catch((error: Error) => {
      throw this.#withOutput(`height ${goal}`, error);
    });
  }

  #withOutput(what: string, { message, cause }: Error): Error {
    return new Error(`${what}: ${message}\n${message.includes(this.output) ? '' : this.output}`, { cause });
  }
}
