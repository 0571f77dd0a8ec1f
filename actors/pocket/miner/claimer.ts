import type { Logger } from 'pino';
import { FeeBudget } from '#actors/pocket/relay/chain/fee-budget.ts';
import { type ChainTip, type SessionTerms, termsFinder } from '#actors/pocket/relay/chain/session-terms.ts';
import type { Submission } from '#actors/pocket/relay/chain/submitter.ts';
import { asCommitted, type Earning } from '#actors/pocket/relay/earnings/earnings.ts';
import { tokenName } from '#api/text/amounts.ts';
import { min } from '#chain/encoding/bigint.ts';
import { compareBytes, fromHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { computeDraw, drawnPosition, needsProof } from '#chain/relays/claim-draw.ts';
import { missingProofFine, priceOfUnits } from '#chain/relays/payment.ts';
import { proveRelaySecret } from '#chain/relays/relay-secret.ts';
import { canDelayClaim, type SessionWindows, settlementHeight } from '#chain/relays/windows.ts';
import { claimKey } from '#chain/state/relays/claim.ts';
import { FULL_SCORE } from '#chain/state/relays/report-cards.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { CardMonitor } from './card-monitor.ts';
import { describePayFactor, findLoss, findShortfall, servicerPay } from './core/profit.ts';
import type { ChainApi, OpenClaim } from './io/chain-api.ts';
import { ClaimTrie } from './io/claim-trie.ts';
import type { MinerMetrics } from './metrics.ts';
import type { RelayLogId } from './protocol.ts';
import type { PendingClaim, RelayLogStore } from './relay-log-store.ts';
import { SessionTargets, targetOf } from './session-targets.ts';

export interface ClaimerOptions {
  readonly api: ChainApi;
  readonly logs: RelayLogStore;
  /** Seeds by address in hex. */
  readonly keys: ReadonlyMap<string, Uint8Array>;
  readonly metrics: MinerMetrics;
  readonly log: Logger;
  /** Also claim sessions whose pay does not exceed their fees. */
  readonly belowFee: boolean;
  /** Without it, a report card is always believed. */
  readonly cards?: Pick<CardMonitor, 'mayHaveExpired' | 'markTested'>;
  /** True while the servicer is still processing relays of a session. */
  readonly isServing: (id: RelayLogId) => Promise<boolean>;
  /** Called when a session is paid or lost. Resolves once that is saved. @param claimed uPOKT */
  readonly settled: (earning: Earning, claimed: bigint, id: RelayLogId) => Promise<void>;
}

const NOT_WORTH_CLAIMING = 'not claimed, to avoid a loss';

/** It derives only from the log, so it is the same after a restart. */
interface Sent extends Submission {
  readonly kind: 'claim' | 'proof';
}

/**
 * uPOKT in fines so far, by servicer and settlement height. The chain settles the claims of one block in the order of
 * their keys, and a fine lowers the stake that later ones are checked against, so the claimer goes through them in the
 * same order.
 */
type Fines = Map<string, bigint>;

/** What one claim is advanced with at a height. */
interface Step extends SessionTerms {
  readonly tip: ChainTip;
  readonly fines: Fines;
  readonly budget: FeeBudget;
  readonly claim: OpenClaim | undefined;
  /** Makes a request only once at this height, for all claims that need it. */
  readonly once: <T>(key: string, request: () => Promise<T>) => Promise<T>;
}

/**
 * Submits claims for the logs and proofs for the selected claims. It resubmits both until the chain's state shows them,
 * because acceptance by the node does not guarantee inclusion. Everything except the logs can be read from the chain
 * again.
 */
export class Claimer {
  readonly #options: ClaimerOptions;
  /** Submitted transactions that are not yet visible in the state. */
  readonly #sent = new Map<PendingClaim, Sent>();

  constructor(options: ClaimerOptions) {
    this.#options = options;
  }

  /** Does the work that is due at a height. Failures are retried at the next height. */
  async follow(tip: ChainTip): Promise<void> {
    const findTerms = termsFinder(tip);
    const targets = new SessionTargets(this.#options.api, tip.height);
    const due: (SessionTerms & { work: PendingClaim; key: Uint8Array })[] = [];
    for (const work of this.#options.logs.works) {
      const { rules, windows } = findTerms(work.id.sessionHeight);
      await this.#attempt(work, async () => {
        await targets.resolve(work, rules, windows);
        // One block later than the window allows, because the servicer may see blocks later than the miner.
        if (tip.height >= windows.claimOpen) due.push({ work, rules, windows, key: claimKey(work.id) });
      });
    }
    // The claims and balances are those of this height, whichever node responds.
    const open = await this.#options.api.claims([...new Set(due.map(({ work }) => work.earning.servicer))], tip.height);
    const claims = new Map(open.map((claim) => [keyOf(claim), claim]));
    const fines: Fines = new Map();
    const requests = new Map<string, Promise<unknown>>();
    const once = <T>(key: string, request: () => Promise<T>): Promise<T> =>
      requests.getOrInsertComputed(key, request) as Promise<T>;
    const budget = new FeeBudget('claim', tip.params, (address) => this.#options.api.balance(address, tip.height));
    for (const { work, windows } of due) {
      const claim = claims.get(keyOf(work.earning));
      if (claim?.proved === false && tip.height < windows.proofClose) budget.reserveProof(claim.servicer);
      if (!claim && this.#sent.has(work) && tip.height < windows.claimClose)
        budget.reservePending(work.earning.servicer);
    }
    for (const { work, rules, windows } of due.sort((a, b) => compareBytes(a.key, b.key))) {
      const claim = claims.get(keyOf(work.earning));
      await this.#attempt(work, () => this.#advance(work, { windows, rules, tip, fines, budget, claim, once }));
    }
  }

  /** A failure is noted in the session's earnings, and does not hold up other sessions. */
  async #attempt(work: PendingClaim, step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      const { code, message } = toErrorRecord(error);
      work.earning = { ...work.earning, reason: `${code}: ${message}` };
      this.#options.log.warn({ error: { code, message }, session: work.earning }, 'failed to process a claim');
    }
  }

  async #advance(work: PendingClaim, step: Step): Promise<void> {
    const { tip, rules, windows, claim } = step;
    if (claim !== undefined) return this.#claimed(work, claim, step);
    if (work.claimed > 0n) {
      if (tip.height >= BigInt(work.earning.settle_height ?? 0)) await this.#settle(work, step);
      return;
    }
    const isOpen = tip.height < windows.claimClose;
    if (isOpen && !work.isClosed && canDelayClaim(tip.height, windows) && (await this.#options.isServing(work.id)))
      return;
    const worth = priceOfUnits(work.log.units, rules, targetOf(work.earning));
    // A claim that was sent may still be committed, and would be fined without its log.
    const isNew = !this.#sent.has(work);
    const shortfall = isNew && !this.#options.belowFee ? findShortfall(worth, FULL_SCORE, tip.params) : null;
    if (shortfall !== null) {
      work.earning = { ...work.earning, reason: shortfall };
      return this.#lose(work, NOT_WORTH_CLAIMING, step);
    }
    if (isOpen) {
      if (isNew && !(await this.#admit(work, worth, step))) return;
      return this.#send(await this.#claimOf(work, windows), work, tip);
    }
    // The claim may have been committed and settled while this process was down.
    const claimedAt = await this.#options.api.heightInWindow(await this.#claimOf(work, windows));
    const past = await this.#claimAt(work, windows.claimClose);
    const settleHeight = claimedAt === null ? past?.settle_height : settlementHeight(claimedAt, windows);
    if (settleHeight === undefined) {
      const why = work.earning.withheld ? NOT_WORTH_CLAIMING : 'the claim was not committed before its window closed';
      return this.#lose(work, why, step);
    }
    // Still open, although the node did not list it.
    if (tip.height < settleHeight) return;
    // The chain may have capped the amount.
    work.claimed = past?.amount ?? worth;
    work.earning = {
      ...asCommitted(work.earning, false, tip.params),
      reason: work.earning.withheld ? '' : work.earning.reason,
      upokt: String(work.claimed),
      settle_height: String(settleHeight),
    };
    await this.#settle(work, step);
  }

  /** The claim in the state of a past height. Undefined if it was not open, or the node cannot tell. */
  async #claimAt({ earning }: PendingClaim, height: bigint): Promise<OpenClaim | undefined> {
    const { servicer, application } = earning;
    const past = await this.#options.api.pastClaims({ servicer, application }, height);
    return past.find((one) => keyOf(one) === keyOf(earning));
  }

  /**
   * False if the claim would lose funds. A card, a stake and a balance can recover, so a claim that they hold up is
   * checked again at each height of its window.
   */
  async #admit(work: PendingClaim, worth: bigint, step: Step): Promise<boolean> {
    const { api, belowFee, cards } = this.#options;
    const { servicer, application, service } = work.earning;
    const { loss, testsCard } = belowFee ? { loss: null, testsCard: false } : await this.#assess(work, worth, step);
    if (loss !== null) {
      work.earning = { ...work.earning, reason: loss, withheld: true };
      return false;
    }
    const sessionId = await work.log.readSessionId();
    if (sessionId && (await api.isForeign(sessionId, application, service, work.id.sessionHeight))) {
      await this.#lose(work, 'the relays were served on another network, or on blocks that were rolled back', step);
      return false;
    }
    const reason = await step.budget.admit(servicer);
    work.earning = { ...work.earning, reason: reason ?? '', withheld: undefined };
    if (reason === null && testsCard) cards?.markTested(work.earning, step.tip.height);
    return reason === null;
  }

  /** Why a claim would lose funds. `testsCard` is true if it pays only if its report card has expired. */
  async #assess(
    work: PendingClaim,
    worth: bigint,
    { tip, rules, once }: Step,
  ): Promise<{ loss: string | null; testsCard: boolean }> {
    const { api, cards } = this.#options;
    const { servicer, service } = work.earning;
    work.cap ??= await api.cap(work.id);
    const prospect = {
      amount: min(worth, work.cap ?? worth),
      stake: (await once(`stake ${servicer}`, () => api.stakeAt(servicer, tip.height))) ?? 0n,
      payFactor: hasRule(rules.version, 'reports')
        ? await once(`card ${servicer} ${service}`, () => api.payFactor(work.earning, tip.height))
        : FULL_SCORE,
    };
    const loss = findLoss(prospect, rules, tip.params);
    if (loss === null || !cards?.mayHaveExpired(work.earning, tip)) return { loss, testsCard: false };
    return { loss: findLoss({ ...prospect, payFactor: FULL_SCORE }, rules, tip.params), testsCard: true };
  }

  async #claimed(work: PendingClaim, claim: OpenClaim, { tip, rules, windows }: Step): Promise<void> {
    const { amount, proved, settle_height, root } = claim;
    if (work.claimed === 0n) this.#options.metrics.settled.inc({ state: 'claimed' }, Number(amount));
    work.isClosed = true;
    work.claimed = amount;
    work.root = fromHex(root);
    const late = work.late > 0 ? `${work.late} relays were served after the claim was submitted` : '';
    const known = { upokt: String(amount), settle_height: String(settle_height), reason: late };
    work.earning = { ...asCommitted(work.earning, proved, tip.params), ...known };
    // The beacon of the block before the proof window decides the draw.
    if (proved || tip.height < windows.proofOpen - 1n || tip.height >= windows.proofClose) return;
    const draw = await this.#drawOf(work, windows);
    if (draw === null || !needsProof(amount, draw, rules)) return;
    work.earning = { ...work.earning, proof_needed: true };
    await this.#send(await this.#proofOf(work, windows, draw), work, tip);
  }

  /** Null if the node started from a snapshot after the draw. */
  async #drawOf(work: PendingClaim, { proofOpen }: SessionWindows): Promise<Uint8Array | null> {
    const beacon = await this.#options.api.beacon(proofOpen - 1n);
    return beacon && computeDraw({ ...work.id, root: await this.#rootOf(work) }, beacon);
  }

  #claimOf(work: PendingClaim, { claimClose }: SessionWindows): Promise<Sent> {
    return this.#submission(work, 'claim', claimClose, async () => {
      work.isClosed = true;
      await work.log.sync();
      return {
        type: 'utility.MessageClaim',
        ...work.id,
        root: await this.#rootOf(work),
        signer: work.id.servicer,
      };
    });
  }

  #proofOf(work: PendingClaim, { proofClose }: SessionWindows, draw: Uint8Array): Promise<Sent> {
    return this.#submission(work, 'proof', proofClose, async () => {
      const mined = await this.#secretOf(work);
      const trie = await ClaimTrie.build(work.log, mined?.secret);
      const shown = await trie.show(drawnPosition(draw, trie.units));
      trie.release();
      return {
        type: 'utility.MessageProof',
        ...work.id,
        ...shown,
        ...(mined && { vrfProof: mined.proof }),
        signer: work.id.servicer,
      };
    });
  }

  async #rootOf(work: PendingClaim): Promise<Uint8Array> {
    if (work.root === undefined) {
      const trie = await ClaimTrie.build(work.log, (await this.#secretOf(work))?.secret);
      work.root = trie.root;
      trie.release();
    }
    return work.root;
  }

  /** The secret that selected the relays in the log, and its proof. Null if every relay counts. It is never stored. */
  async #secretOf(work: PendingClaim): Promise<{ proof: Uint8Array; secret: Uint8Array } | null> {
    const sessionId = work.earning.target ? await work.log.readSessionId() : null;
    return sessionId && proveRelaySecret(this.#seedOf(work), sessionId);
  }

  #seedOf({ earning: { servicer } }: PendingClaim): Uint8Array {
    const seed = this.#options.keys.get(servicer);
    if (seed === undefined) throw new Error(`the key of servicer ${servicer} is no longer in the key directory`);
    return seed;
  }

  async #submission(
    work: PendingClaim,
    kind: Sent['kind'],
    lastHeight: bigint,
    make: () => Promise<Message>,
  ): Promise<Sent> {
    const before = this.#sent.get(work);
    if (before?.kind === kind) return before;
    const seed = this.#seedOf(work);
    const nonce = `${kind} ${work.earning.session_height}`;
    const sent = { kind, message: await make(), nonce, seed, lastHeight };
    this.#sent.set(work, sent);
    return sent;
  }

  /** Called at every height until the state shows the transaction. */
  async #send({ kind, ...submission }: Sent, work: PendingClaim, tip: ChainTip): Promise<void> {
    const refused = await this.#options.api.submitInWindow(submission, tip.height + 1n);
    if (refused === null) return;
    const { code, message } = refused;
    this.#options.metrics.refused.inc({ code: String(code) });
    work.earning = { ...work.earning, reason: `the ${kind} was rejected with code ${code}: ${message}` };
    this.#options.log.warn({ kind, code, message, session: work.earning }, 'node rejected a claim or proof');
  }

  /** The claim has left the state. Works out whether the chain paid it or returned the amount to the application. */
  async #settle(work: PendingClaim, step: Step): Promise<void> {
    const isProved = work.earning.state === 'proved';
    work.earning = asCommitted(work.earning, isProved, step.tip.params);
    const returned = isProved ? null : await this.#findReturnReason(work, step);
    if (returned !== null) return this.#lose(work, returned, step);
    const factor = hasRule(step.rules.version, 'reports')
      ? await this.#options.api.payFactor(work.earning, BigInt(work.earning.settle_height ?? 0))
      : FULL_SCORE;
    const paid = servicerPay(work.claimed, factor);
    const reason = factor < FULL_SCORE ? describePayFactor(factor) : work.earning.reason;
    await this.#end(work, { ...work.earning, state: 'paid', upokt: String(paid), reason }, step);
    this.#options.metrics.settled.inc({ state: 'paid' }, Number(paid));
  }

  /** Why the chain returned the amount of a claim that was not seen as proved; null if the chain paid it. */
  async #findReturnReason(work: PendingClaim, { tip, windows, rules, fines }: Step): Promise<string | null> {
    const { api } = this.#options;
    const { servicer } = work.earning;
    const height = BigInt(work.earning.settle_height ?? 0);
    const block = `${servicer} ${height}`;
    const fined = fines.get(block) ?? 0n;
    const fine = missingProofFine(work.claimed, rules);
    const draw = await this.#drawOf(work, windows);
    if (draw !== null && needsProof(work.claimed, draw, rules)) {
      work.earning = { ...work.earning, proof_needed: true };
      // The proof may have been committed while this process was down.
      if (
        (await api.heightInWindow(await this.#proofOf(work, windows, draw))) !== null ||
        (await this.#claimAt(work, windows.proofClose - 1n))?.proved
      ) {
        work.earning = asCommitted(work.earning, true, tip.params);
        return null;
      }
      // The chain burns at most the stake that is left.
      const stake = await api.stakeAt(servicer, height - 1n);
      const burned = stake === null ? fine : min(fine, stake - fined);
      fines.set(block, fined + burned);
      if (burned > 0n) work.earning = { ...work.earning, fine: String(burned) };
      return 'the proof was not committed before its window closed';
    }
    const after = draw === null ? null : await api.stakeAt(servicer, height);
    if (after === null) {
      const reason =
        'unconfirmed: the node started from a snapshot and does not have the blocks that settled this claim';
      work.earning = { ...work.earning, reason };
      return null;
    }
    if (after >= fine) return null;
    // Fines for claims that were settled later in the block may have lowered the stake.
    const before = (await api.stakeAt(servicer, height - 1n)) ?? after;
    if (before - fined >= fine) return null;
    return `the chain returned the amount to the application: the stake was below the possible fine of ${fine} u${tokenName()}. Raise the stake`;
  }

  async #lose(work: PendingClaim, why: string, step: Step): Promise<void> {
    const before = work.earning.reason === '' ? '' : ` (${work.earning.reason})`;
    await this.#end(work, { ...work.earning, state: 'lost', reason: `${why}${before}` }, step);
    this.#options.metrics.settled.inc({ state: 'lost' }, Number(work.claimed));
  }

  async #end(work: PendingClaim, outcome: Earning, { windows, once }: Step): Promise<void> {
    const { api, metrics, log } = this.#options;
    const height = BigInt(outcome.settle_height ?? windows.claimOpen);
    const time = await once(`time ${height}`, () => api.blockTime(height));
    const earning = { ...outcome, fees: outcome.fees ?? '0', withheld: undefined, time };
    this.#sent.delete(work);
    work.earning = earning;
    await this.#options.settled(earning, work.claimed, work.id);
    await this.#options.logs.remove(work);
    const { servicer, state, session_height, relays, upokt, fees, fine, reason } = earning;
    metrics.relays.inc({ state }, relays);
    metrics.fees.inc(Number(fees));
    metrics.fines.inc(Number(fine ?? 0));
    log.info({ state, session_height, relays, upokt, fees, reason }, 'session settled');
    if (fine !== undefined) log.warn({ servicer, session_height, fine }, 'the servicer was fined for a missing proof');
  }
}

/** Identifies a claim, whether the node or the earnings file describes it. */
function keyOf({ servicer, application, service, session_height }: OpenClaim | Earning): string {
  return `${servicer} ${application} ${service} ${session_height}`;
}
