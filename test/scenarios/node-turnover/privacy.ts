import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadConfig } from '#config/load.ts';
import type { Generation } from './generation.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';

const POLL_MS = 2_000;
const PEERS_ROUTE = '/v1/p2p/peers';

/** Looks for the peer id and the network address of each hidden validator wherever another node could show them. */
export class PrivacyWatch {
  readonly #network: Network;
  readonly #generations: Generation[] = [];
  readonly #leaks = new Set<string>();
  readonly #stop = new AbortController();
  readonly #polling: Promise<void>;
  /** The nodes whose API showed a hidden validator. Each of these shows itself, which proves that the search works. */
  readonly #recognised = new Set<Member>();

  constructor(network: Network) {
    this.#network = network;
    this.#polling = this.#poll();
  }

  add(generation: Generation): void {
    this.#generations.push(generation);
  }

  stop(): Promise<void> {
    this.#stop.abort();
    return this.#polling;
  }

  /** Also searches the files of every node. Only a validator's own sentries may have it in theirs. */
  async assertNoLeak(): Promise<void> {
    await this.stop();
    for (const { hidden, sentries } of this.#generations) {
      assert.ok(this.#recognised.has(hidden), `the search did not find ${hidden.name} in its own API`);
      for (const member of this.#network.members.filter((one) => one !== hidden && !sentries.includes(one))) {
        const files = [member.process.status.log, loadConfig(member.home.home).p2p.peers_file, member.home.genesis];
        for (const file of files.filter(existsSync)) {
          if (reveals(readFileSync(file, 'utf8'), hidden)) this.#leaks.add(`${file} reveals ${hidden.name}`);
        }
      }
    }
    assert.deepEqual([...this.#leaks], []);
  }

  async #poll(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      await Promise.all(this.#network.running.map((member) => this.#searchApi(member)));
      await sleep(POLL_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #searchApi(member: Member): Promise<void> {
    // The node may be stopping.
    const peers = await member.client.get(PEERS_ROUTE).catch(() => '');
    for (const { hidden } of this.#generations.filter((one) => reveals(peers, one.hidden))) {
      if (member === hidden) this.#recognised.add(hidden);
      else this.#leaks.add(`${PEERS_ROUTE} of ${member.name} reveals ${hidden.name}`);
    }
  }
}

function reveals(text: string, { peerId, ports }: Member): boolean {
  return text.includes(peerId) || new RegExp(`(/tcp/|127\\.0\\.0\\.1:)${ports.p2p}\\b`).test(text);
}
