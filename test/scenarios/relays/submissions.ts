import { ChainRules } from '#actors/pocket/relay/chain/chain-rules.ts';
import type { Caller } from '#actors/pocket/relay/chain/node-api.ts';
import { type SessionTerms, termsFinder } from '#actors/pocket/relay/chain/session-terms.ts';
import { Submitter } from '#actors/pocket/relay/chain/submitter.ts';
import { getHealth } from '#api/routes/node.ts';
import type { Claim } from '#api/routes/relays/relays.ts';
import { listClaims } from '#api/routes/relays/relays.ts';
import { listReports } from '#api/routes/relays/services.ts';
import { listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { computeDraw, needsProof } from '#chain/relays/claim-draw.ts';
import { canDelayClaim } from '#chain/relays/windows.ts';
import { describeWork, type Work } from './open-work.ts';

const PAGE = { per_page: 1_000 };

/** Watches the claims, reports and proofs that reach a node. Every report must need a proof. */
export class Submissions {
  readonly #api: Caller;
  readonly #rules: ChainRules;
  readonly #claims = new Map<string, Claim>();

  constructor(api: Caller) {
    this.#api = api;
    this.#rules = new ChainRules(api);
  }

  /** Every claim of a servicer that `findMissing` has seen on the chain, in its latest state. */
  claimsOf(servicer: string): Claim[] {
    return [...this.#claims.values()].filter((claim) => claim.servicer === servicer);
  }

  /**
   * Names the transactions that are due, and neither on the chain nor in the mempool.
   * @param isEager claims and reports are due when their window opens. Otherwise they are due in its second half,
   * because until then a miner waits for relays in progress.
   */
  async findMissing(works: readonly Work[], isEager: boolean): Promise<string[]> {
    const health = await this.#api.call(getHealth);
    const height = BigInt(health.height);
    await this.#rules.update(height, health.params_hash);
    const sessionRules = (start: bigint) => this.#rules.ofSession(start);
    const termsOf = termsFinder({ height, params: this.#rules.params!, sessionRules });
    const open = await this.#readOpen(
      height,
      works.some(({ fisherman }) => fisherman !== undefined),
    );
    let pending: string[] | undefined;
    const missing: string[] = [];
    for (const [name, work] of new Map(works.map((one) => [describeWork(one), one]))) {
      const terms = termsOf(BigInt(work.session_height));
      const { claimOpen, claimClose, proofOpen, proofClose } = terms.windows;
      const isProof = open.has(name);
      const isDue = isProof
        ? !open.get(name)!.proved && height >= proofOpen && height < proofClose && (await this.#isDrawn(name, terms))
        : height >= claimOpen && height < claimClose && (isEager || !canDelayClaim(height, terms.windows));
      if (!isDue) continue;
      pending ??= await this.#readPending();
      const kind = work.fisherman === undefined ? 'claim' : 'report';
      const at = pending.indexOf(
        `${work.fisherman ?? work.servicer} ${isProof ? 'proof' : kind} ${work.session_height}`,
      );
      if (at < 0) missing.push(isProof ? `the proof of ${name}` : name);
      else pending.splice(at, 1);
    }
    return missing;
  }

  async #readOpen(height: bigint, hasReports: boolean): Promise<Map<string, { proved: boolean }>> {
    const { claims } = await this.#api.call(listClaims, { ...PAGE, height });
    for (const claim of claims) this.#claims.set(describeWork(claim), claim);
    const reports = hasReports ? (await this.#api.call(listReports, { ...PAGE, height })).reports : [];
    return new Map([...claims, ...reports].map((one) => [describeWork(one), one]));
  }

  /** The signer and the nonce of each transaction in the mempool. */
  async #readPending(): Promise<string[]> {
    const { transactions } = await this.#api.call(listUnconfirmedTxs, PAGE);
    return transactions.map(({ txMsg }) => `${toHex(addressOf(fromHex(txMsg.signature.public_key)))} ${txMsg.nonce}`);
  }

  async #isDrawn(name: string, { rules, windows }: SessionTerms): Promise<boolean> {
    const claim = this.#claims.get(name);
    if (claim === undefined) return true;
    const claimed = {
      servicer: fromHex(claim.servicer),
      application: fromHex(claim.application),
      service: claim.service,
      sessionHeight: BigInt(claim.session_height),
      root: fromHex(claim.root),
    };
    const beacon = await new Submitter(this.#api).beacon(windows.proofOpen - 1n);
    return needsProof(BigInt(claim.amount), computeDraw(claimed, beacon!), rules);
  }
}
