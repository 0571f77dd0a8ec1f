import type { Submission } from '#actors/pocket/relay/chain/submitter.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import type { ServiceChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { claimCap } from '#chain/relays/payment.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import { reportCardsJson } from '#chain/state/record-json.ts';
import { FULL_SCORE } from '#chain/state/relays/report-cards.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { ChainApi, OpenClaim } from '../io/chain-api.ts';

/** Answers the miner's requests for one servicer from the real ledger in memory, in place of a node. */
export class LedgerApi {
  readonly #chain: ServiceChain;
  readonly #servicer: TestKey;
  readonly #states = new Map<bigint, ReturnType<typeof readState>>();
  /** By nonce. */
  readonly #pending = new Map<string, Message>();
  readonly #committed = new Map<string, bigint>();

  constructor(chain: ServiceChain, servicer: TestKey) {
    this.#chain = chain;
    this.#servicer = servicer;
  }

  /** Adds a block with the submitted transactions. */
  commit(): void {
    const chain = this.#chain;
    chain.do(...this.#pending.values());
    for (const nonce of this.#pending.keys()) this.#committed.set(nonce, chain.height);
    this.#pending.clear();
    this.#states.set(chain.height, readState(chain, this.#servicer));
  }

  get api(): ChainApi {
    const chain = this.#chain;
    const at = (height: bigint) => this.#states.get(height)!;
    const api: Partial<ChainApi> = {
      claims: async (_, height) => at(height).claims,
      pastClaims: async (_, height) => at(height).claims,
      stakeAt: async (_, height) => at(height).stake,
      stakedCards: async (servicer, height) => at(height).cards.map((card) => ({ servicer, ...card })),
      payFactor: async (_, height) => BigInt(at(height).cards[0]?.pay_ppm ?? FULL_SCORE),
      balance: async () => chain.balance(this.#servicer),
      target: async () => null,
      isForeign: async () => false,
      beacon: async (height) => chain.hashOf(height),
      blockTime: async () => new Date(Number(chain.timestamp_ms)).toISOString(),
      heightInWindow: async ({ nonce }) => this.#committed.get(nonce) ?? null,
      cap: async ({ sessionHeight }) => {
        const { application, servicers } = chain.session(sessionHeight || 1n);
        return claimCap(application.stakedAmount, application.chains.length, servicers.length);
      },
      submitInWindow: async ({ nonce, message }: Submission) => {
        this.#pending.set(nonce, message);
        return null;
      },
    };
    return api as ChainApi;
  }
}

function readState(chain: ServiceChain, servicer: TestKey) {
  const { claim, card } = chain.source.state.records;
  const claims = [...claim.values()].map(
    (one): OpenClaim => ({
      servicer: toHex(one.servicer),
      application: toHex(one.application),
      service: one.service,
      session_height: Number(one.sessionHeight),
      root: toHex(one.root),
      amount: one.amount,
      proved: one.proved,
      settle_height: Number(one.settleHeight),
    }),
  );
  const cards = card.get(servicer.hex);
  return {
    claims,
    stake: chain.actor(ACTOR_SERVICER, servicer)!.stakedAmount,
    cards: cards ? reportCardsJson(cards).cards : [],
  };
}
