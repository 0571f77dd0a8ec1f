import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { NodeStatus } from '../../../local-network/files.ts';
import { fetchText } from '../http.ts';
import { seedsIn } from './account-seeds.ts';
import { LocalNetwork } from './local-network.ts';

/** Sends bytes to a port, and returns everything received until the other end closes. */
export function exchange(port: number, bytes: Uint8Array | string): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    let text = '';
    socket.on('data', (chunk) => {
      text += chunk.toString('latin1');
    });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(text));
    socket.write(bytes);
  });
}

export interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown>;
}

/** A network of one validator in its own process, observed from outside. */
export class OneNode {
  readonly directory: string;
  readonly #network: LocalNetwork;

  private constructor(directory: string) {
    this.directory = directory;
    this.#network = LocalNetwork.quick(directory, '--validators', '1', '--no-relays');
  }

  /** Resolves once it has committed a block. */
  static async start(directory: string): Promise<OneNode> {
    const node = new OneNode(directory);
    try {
      await node.#network.reaches(1);
    } catch (error) {
      await node.stop();
      throw error;
    }
    return node;
  }

  get entry(): NodeStatus {
    return this.#network.node(1);
  }

  get networkId(): string {
    return this.#network.status.network_id;
  }

  /** The output of the node and of its parent process. */
  get log(): string {
    return this.#network.output + readFileSync(this.entry.log, 'utf8');
  }

  /** Seeds of the funded accounts. */
  get accountSeeds(): Uint8Array[] {
    return seedsIn(join(this.directory, 'accounts'));
  }

  async get(path: string): Promise<Answer> {
    return answerOf(await fetch(this.entry.rpc_url + path));
  }

  /** @param body a string is sent unchanged, and anything else as JSON */
  async post(path: string, body: unknown, type = 'application/json'): Promise<Answer> {
    const headers = type === '' ? undefined : { 'content-type': type };
    const text = typeof body === 'string' ? Buffer.from(body) : JSON.stringify(body);
    return answerOf(await fetch(this.entry.rpc_url + path, { method: 'POST', headers, body: text }));
  }

  height(): Promise<number> {
    return this.#network.height(1);
  }

  /** The roots of the state tries, apart from those of sessions and epochs, which change without transactions. */
  async stateRoots(): Promise<Record<string, string>> {
    const { block } = (await this.post('/v1/query/block', {})).body as {
      block: { block_header: { state_tree_hashes: Record<string, string> } };
    };
    const { session, epoch, ...roots } = block.block_header.state_tree_hashes;
    return roots;
  }

  /** Resolves once the node has committed more blocks. */
  async commits(blocks = 1): Promise<void> {
    await this.#network.advances(blocks);
  }

  /** The value of a metric, summed over the series that have this label. */
  async metric(name: string, label = ''): Promise<number> {
    const text = await fetchText(`${this.entry.metrics_url}/metrics`);
    const lines = text.split('\n').filter((line) => line.startsWith(`${name}{`) && line.includes(label));
    return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }

  /** Shuts down gracefully, and returns the exit code. */
  stop(): Promise<number | null> {
    return this.#network.end();
  }
}

async function answerOf(response: Response): Promise<Answer> {
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}
