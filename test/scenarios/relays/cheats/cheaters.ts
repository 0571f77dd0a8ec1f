import { randomBytes } from 'node:crypto';
import { ChainApi } from '#actors/pocket/miner/io/chain-api.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { fetchSession } from '#actors/pocket/relay/chain/session-api.ts';
import { CHEATS, FALSE_UNITS } from '#actors/pocket/utility/testing/cheats.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, type Served, serve } from '#actors/pocket/utility/testing/relays.ts';
import { missingProofFine, priceOfUnits, splitPayment } from '#chain/relays/payment.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { sessionWindows } from '#chain/relays/windows.ts';
import { ACTOR_APP, ACTOR_SERVICER } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

const SERVICE = '0002';
const OTHER_SERVICE = '0003';
const APPLICATION_STAKE_UPOKT = 10_000_000_000_000n;
/** A cheater can pay the penalties of a thousand sessions. */
const SERVICER_STAKE_UPOKT = 1_000_000_000_000n;
/** The blocks allowed for the stakes to be committed. */
const STAKING_BLOCKS = 40n;

/** What the test does once the chain has this height. */
export interface Move {
  readonly height: bigint;
  run(): Promise<void>;
}

/** How many keys they need. */
export const CHEATERS = 3 + Object.keys(CHEATS).length;

/** One application, an honest servicer, and servicers with false claims. Each submits its own claims and proofs. */
export class Cheaters {
  /** What the nodes did wrong. */
  readonly faults: string[] = [];
  /** The number of correct rejections, by case and code. */
  readonly refusals = new Map<string, number>();
  /** Each servicer's output address, which receives only its rewards. The first servicer is honest. */
  readonly outputs: ReadonlyMap<TestKey, Uint8Array>;
  /** The uPOKT that the honest servicer must have received. */
  earned = 0n;
  readonly #network: TestNetwork;
  readonly #rules: RelayRules;
  readonly #api: NodeApi;
  readonly #chain: ChainApi;
  readonly #application: TestKey;
  readonly #honest: TestKey;
  /** Staked for another service. */
  readonly #otherService: TestKey;
  readonly #cheats: readonly TestKey[];

  /** @param keys CHEATERS funded keys */
  constructor(network: TestNetwork, rules: RelayRules, keys: readonly TestKey[]) {
    this.#network = network;
    this.#rules = rules;
    this.#api = new NodeApi({ url: network.node(1).rpc_url, address_file: '' });
    this.#chain = new ChainApi(this.#api);
    const [application, honest, otherService, ...cheats] = keys;
    this.#application = application!;
    this.#honest = honest!;
    this.#otherService = otherService!;
    this.#cheats = cheats;
    this.outputs = new Map([honest!, ...cheats].map((key) => [key, Uint8Array.from(randomBytes(20))]));
  }

  close(): Promise<void> {
    return this.#api.close();
  }

  /** The uPOKT that all cheaters together lose in one session. */
  get fines(): bigint {
    return BigInt(this.#cheats.length) * missingProofFine(priceOfUnits(FALSE_UNITS, this.#rules), this.#rules);
  }

  async stake(): Promise<void> {
    const soon = BigInt(await this.#network.height(1)) + STAKING_BLOCKS;
    const stake = async (key: TestKey, actorType: number, chain: string, amount: bigint): Promise<void> => {
      const { publicKey, address: signer } = key;
      const output = this.outputs.get(key) ?? signer;
      const serviceUrl = actorType === ACTOR_SERVICER ? `127.0.0.1:${await refusingPort()}` : '';
      const common = { publicKey, chains: [chain], amount, serviceUrl, output, signer };
      const refusal = await this.#submit({ type: 'utility.MessageStake', actorType, ...common }, key, soon);
      if (refusal !== null) throw new Error(`a stake was refused with ${refusal.code}, ${refusal.message}`);
    };
    await Promise.all([
      stake(this.#application, ACTOR_APP, SERVICE, APPLICATION_STAKE_UPOKT),
      stake(this.#otherService, ACTOR_SERVICER, OTHER_SERVICE, SERVICER_STAKE_UPOKT),
      ...[...this.outputs.keys()].map((key) => stake(key, ACTOR_SERVICER, SERVICE, SERVICER_STAKE_UPOKT)),
    ]);
  }

  /** Serves the session of this height, and returns the moves until its claims are settled. */
  async serve(height: number): Promise<Move[]> {
    const [application, honest, otherService] = [this.#application, this.#honest, this.#otherService];
    const session = await fetchSession(this.#api, application.hex, SERVICE, BigInt(height));
    const { session_height: sessionHeight, num_session_blocks: blocks, session_id: sessionId } = session;
    const windows = sessionWindows({ height: sessionHeight, blocks }, this.#rules.offsets);
    const claimId = { application: application.address, service: SERVICE, sessionHeight, sessionId };
    const units = FALSE_UNITS + sessionHeight;
    const truth = serve(claimId, { servicer: honest, gateway: application }, [units, 1n]);
    const lies = Object.entries(CHEATS).map(([how, cheat], index) => {
      const key = this.#cheats[index]!;
      return { how, key, lie: cheat(claimId, key, application) };
    });

    const claim = async (): Promise<void> => {
      const claims: [Served, TestKey][] = [
        [truth, honest],
        ...lies.map(({ lie, key }): [Served, TestKey] => [lie, key]),
      ];
      await Promise.all(claims.map(([served, key]) => this.#mustPass(claimOf(served, key), key, windows.claimClose)));
      const foreign = { ...truth, claimId: { ...truth.claimId, servicer: otherService.address } };
      await this.#mustFail(
        'a claim of another servicer',
        claimOf(foreign, otherService),
        otherService,
        windows.claimClose,
      );
      for (const [, key] of claims) await this.#isClaimed(sessionHeight, key);
      await this.#mustFail('a second claim', claimOf(truth, honest), honest, windows.claimClose);
    };
    const prove = async (): Promise<void> => {
      const seed = (await this.#chain.beacon(windows.proofOpen - 1n))!;
      await this.#mustPass(truth.prove(seed, honest), honest, windows.proofClose);
      await Promise.all(
        lies.map(({ how, lie, key }) =>
          this.#mustFail(`the proof of a servicer that ${how}`, lie.prove(seed, key), key, windows.proofClose),
        ),
      );
      await this.#mustFail('a late claim', claimOf(truth, honest), honest, windows.proofClose);
    };
    const settle = async (): Promise<void> => {
      this.earned += splitPayment(priceOfUnits(units + 1n, this.#rules)).servicer;
    };
    return [
      { height: windows.claimOpen, run: claim },
      { height: windows.proofOpen, run: prove },
      { height: windows.lastSettlement, run: settle },
    ];
  }

  async #isClaimed(session: bigint, { hex }: TestKey): Promise<void> {
    await this.#network.advanceUntil(`the claim of ${hex} on session ${session}`, async () =>
      (await this.#chain.claims([hex], await this.#api.height())).find((one) => one.session_height === Number(session)),
    );
  }

  /** Returns null if a node accepted it. @param validUntilHeight for claims and proofs, within their window */
  async #submit(message: Message, key: TestKey, validUntilHeight: bigint) {
    const nonce = randomBytes(12).toString('hex');
    const networkId = await this.#chain.networkId();
    return this.#chain.submit(signTransaction({ message, nonce, networkId, validUntilHeight }, key.seed).bytes);
  }

  async #mustPass(message: Message, key: TestKey, until: bigint): Promise<void> {
    const refusal = await this.#submit(message, key, until);
    if (refusal !== null) this.faults.push(`${message.type} until ${until} was refused with ${refusal.code}`);
  }

  async #mustFail(what: string, message: Message, key: TestKey, until: bigint): Promise<void> {
    const refusal = await this.#submit(message, key, until);
    if (refusal === null) return void this.faults.push(`${what} until ${until} was accepted`);
    const refused = `${what}: ${refusal.code}`;
    this.refusals.set(refused, (this.refusals.get(refused) ?? 0) + 1);
  }
}
