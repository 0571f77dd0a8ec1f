import { existsSync, linkSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { homeLayout } from '../../actors/home-layout.ts';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { decodeCountedRelay } from '../../actors/pocket/chain/relays/counted-relay.ts';
import { decodeRelayMeta } from '../../actors/pocket/chain/relays/relay.ts';
import { type Earnings, earningsSchema, isSettled } from '../../actors/pocket/miner/core/earnings.ts';
import { ClaimTrie } from '../../actors/pocket/miner/io/claim-trie.ts';
import { RelayLog } from '../../actors/pocket/miner/io/relay-log.ts';
import { parseLogName } from '../../actors/pocket/relay/wire/log-name.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { NodeClient } from '../../sdk/node/node-client.ts';
import { sha256 } from '../../wasm/hash/hash.ts';
import { potoroo } from '../support/command.ts';
import type { ServicerHome } from './deployment.ts';

const POLL_MS = 300;
const claimsSchema = z.object({ claims: z.array(z.object({ session_height: z.int(), root: z.string() })) });
const accountSchema = z.object({ coins: z.array(z.object({ amount: z.string() })) });

/** Observes what one servicer has logged, claimed and earned. */
export class Accounting {
  readonly #servicer: ServicerHome;
  readonly #node: NodeClient;
  readonly #kept: string;
  /** The roots of its claims on the chain, by session height. */
  readonly #claims = new Map<string, string>();
  readonly #timer: NodeJS.Timeout;

  constructor(servicer: ServicerHome, nodeUrl: string) {
    this.#servicer = servicer;
    this.#node = new NodeClient(nodeUrl);
    this.#kept = join(servicer.home, 'kept');
    mkdirSync(this.#kept);
    this.#timer = setInterval(() => void this.#poll(), POLL_MS);
  }

  /** True once no session is open. */
  get areClosed(): boolean {
    const { relays } = homeLayout(this.#servicer.home);
    return !readdirSync(relays).some(parseLogName) && readEarnings(relays).sessions.every(isSettled);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#node.close();
  }

  /** Finds discrepancies. @param seen collects the payload and request hashes of claimed relays */
  async faults(seen: Set<string>): Promise<{ faults: string[]; earnings: Earnings }> {
    const { home, output } = this.#servicer;
    const { stdout } = await potoroo('servicer', 'earnings', '--home', home, '--json');
    const earnings = earningsSchema.parse(JSON.parse(stdout));
    const faults: string[] = [];
    let relays = 0;
    for (const name of readdirSync(this.#kept)) {
      const session = String(parseLogName(name)!.sessionHeight);
      const log = await RelayLog.reopen(join(this.#kept, name));
      const trie = await ClaimTrie.build(log);
      if (toHex(trie.root) !== this.#claims.get(session))
        faults.push(`session ${session}: the claim is on other relays`);
      trie.release();
      relays += log.relays;
      for await (const records of log.read()) {
        for (const { meta } of records.map(decodeCountedRelay)) {
          const request = toHex(sha256(meta));
          if (seen.has(request)) faults.push(`session ${session}: relay ${request} is claimed twice`);
          seen.add(request).add(toHex(decodeRelayMeta(meta).payloadHash));
        }
      }
      log.close();
    }
    const { settled, sessions } = earnings;
    for (const { state, session_height, reason } of sessions) {
      if (state !== 'paid' || reason !== '') faults.push(`session ${session_height}: ${state}, ${reason}`);
    }
    if (settled.relays !== relays) faults.push(`${relays} relays are in the logs, ${settled.relays} in the earnings`);
    const { coins } = await this.#node.requestJson('/v1/query/account', { address: output }, accountSchema);
    const paid = coins[0]?.amount ?? '0';
    if (paid !== settled.paid) faults.push(`${paid} uPOKT were paid, ${settled.paid} are in the earnings`);
    return { faults: faults.map((fault) => `${home}: ${fault}`), earnings };
  }

  async #poll(): Promise<void> {
    const { relays } = homeLayout(this.#servicer.home);
    // Make hard links, because the miner deletes settled logs.
    for (const name of existsSync(relays) ? readdirSync(relays) : []) {
      const kept = join(this.#kept, name);
      if (parseLogName(name) !== null && !existsSync(kept)) linkSync(join(relays, name), kept);
    }
    const request = { servicer: this.#servicer.address, page: 1, per_page: 1_000 };
    // The node may be the one that was killed.
    const { claims } = await this.#node
      .requestJson('/v1/query/claims', request, claimsSchema)
      .catch(() => ({ claims: [] }));
    for (const { session_height, root } of claims) this.#claims.set(String(session_height), root);
  }
}
