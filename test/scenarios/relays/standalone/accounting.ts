import { existsSync, linkSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ClaimTrie } from '#actors/pocket/miner/io/claim-trie.ts';
import { RelayLog } from '#actors/pocket/miner/io/relay-log.ts';
import { type Earnings, earningsSchema } from '#actors/pocket/relay/earnings/earnings.ts';
import { parseLogName } from '#actors/pocket/relay/wire/log-name.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeCountedRelay } from '#chain/relays/counted-relay.ts';
import { decodeRelayMeta } from '#chain/relays/relay.ts';
import { homeLayout } from '#config/home-layout.ts';
import { Client } from '#sdk/client.ts';
import { potoroo } from '#test/support/command.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { RelayChain } from '../relay-chain.ts';
import type { ServicerHome } from './deployment.ts';

/** Observes what one servicer has logged, claimed and earned. */
export class Accounting {
  readonly #servicer: ServicerHome;
  readonly #chain: RelayChain;
  readonly #kept: string;

  constructor(servicer: ServicerHome, chain: RelayChain) {
    this.#servicer = servicer;
    this.#chain = chain;
    this.#kept = join(servicer.home, 'kept');
    mkdirSync(this.#kept);
  }

  /** Makes hard links to the logs, because the miner deletes them once they are settled. Call it in every session. */
  keepLogs(): void {
    const { relays } = homeLayout(this.#servicer.home);
    for (const name of existsSync(relays) ? readdirSync(relays) : []) {
      const kept = join(this.#kept, name);
      if (parseLogName(name) !== null && !existsSync(kept)) linkSync(join(relays, name), kept);
    }
  }

  /** Finds discrepancies. @param seen collects the payload and request hashes of claimed relays */
  async faults(seen: Set<string>): Promise<{ faults: string[]; earnings: Earnings }> {
    const { home, address, output } = this.#servicer;
    const roots = new Map(
      this.#chain.submissions.claimsOf(address).map((one) => [String(one.session_height), one.root]),
    );
    const { stdout } = await potoroo('servicer', 'earnings', '--home', home, '--json');
    const earnings = earningsSchema.parse(JSON.parse(stdout));
    const faults: string[] = [];
    let relays = 0;
    for (const name of readdirSync(this.#kept)) {
      const session = String(parseLogName(name)!.sessionHeight);
      const log = await RelayLog.reopen(join(this.#kept, name));
      const trie = await ClaimTrie.build(log);
      if (toHex(trie.root) !== roots.get(session)) faults.push(`session ${session}: the claim is on other relays`);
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
    const paid = String(await new Client(this.#chain.network.node(1).rpc_url).balance(output));
    if (paid !== settled.paid) faults.push(`${paid} uPOKT were paid, ${settled.paid} are in the earnings`);
    return { faults: faults.map((fault) => `${home}: ${fault}`), earnings };
  }
}
