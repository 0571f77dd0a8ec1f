import { searchedIn } from '../../api/client/transaction-search.ts';
import { listBlocks } from '../../api/routes/blocks.ts';
import { getGenesis } from '../../api/routes/node.ts';
import { getTx } from '../../api/routes/transactions/transactions.ts';
import { canStakeAnyKey, voteWeightInForce } from '../../chain/consensus/voting-rules.ts';
import { CodedError } from '../../runtime/errors.ts';
import { httpUrl } from '../../runtime/io/http/listen.ts';
import { Client, type SignedTransaction, signerFromKey } from '../../sdk/client.ts';
import { chainIdOf } from '../core/genesis.ts';
import { PORTS } from '../core/names.ts';
import type { ChainState, NodeHealth, Observation } from '../core/observation.ts';
import type { Network, PlannedTransaction } from '../core/resource.ts';
import { signPlanned } from './sign.ts';

const NODE_TIMEOUT_MS = 5_000;
/** The nodes that are asked for the chain's state before a pass gives up. */
const MAX_SOURCES = 3;
/** A commit needs only a quorum, so a healthy validator is absent from a few blocks in a row now and then. */
const RECENT_BLOCKS = 5;

/** A network's chain during one pass. It uses pod addresses, because a Service would hide which node answers. */
export class Chain {
  readonly #network: Network;
  readonly #objects: Observation['objects'];
  readonly #treasurySeed: string | undefined;
  /** By public key. */
  readonly #validatorSeeds: ReadonlyMap<string, string>;
  /** The node that `observe` read the state from. */
  #source: Client | undefined;

  constructor(
    network: Network,
    objects: Observation['objects'],
    treasurySeed: string | undefined,
    validatorSeeds: ReadonlyMap<string, string>,
  ) {
    this.#network = network;
    this.#objects = objects;
    this.#treasurySeed = treasurySeed;
    this.#validatorSeeds = validatorSeeds;
  }

  /** A node that does not answer is an input for the planner, not an error. */
  async observe(): Promise<Pick<Observation, 'nodes' | 'chain'>> {
    const { journal } = this.#network.status;
    const nodes = new Map<number, NodeHealth>();
    const sources: { client: Client; height: bigint }[] = [];
    const options = { timeoutMs: NODE_TIMEOUT_MS, retries: 0, networkId: chainIdOf(this.#network) };
    await Promise.all(
      journal.members.map(async ({ id }) => {
        const pod = this.#objects.get(id)?.pod;
        if (pod?.ip === undefined || pod.isTerminating) return;
        const client = new Client(httpUrl(pod.ip, PORTS.rpc), options);
        const health = await client.health().catch(ignoreNodeError);
        if (health === undefined) return;
        const { ready, height, reasons } = health;
        nodes.set(id, { isReady: ready, height, reasons });
        if (ready && height >= journal.height) sources.push({ client, height });
      }),
    );
    if (this.#treasurySeed === undefined) return { nodes, chain: undefined };
    for (const { client } of sources.sort((a, b) => Number(b.height - a.height)).slice(0, MAX_SOURCES)) {
      if (!(await hasGenesis(client.url, journal.genesisHash))) continue;
      const chain = await this.#readState(client).catch(ignoreNodeError);
      if (chain === undefined || chain.height < journal.height) continue;
      this.#source = client;
      return { nodes, chain };
    }
    return { nodes, chain: undefined };
  }

  async #readState(client: Client): Promise<ChainState> {
    const { blocks } = await client.call(listBlocks, { per_page: RECENT_BLOCKS, sort: 'desc' });
    const height = BigInt(blocks[0]!.height);
    const { transaction } = this.#network.status.journal;
    const treasury = signerFromKey(this.#treasurySeed!).address;
    const [validators, params, treasuryBalance, receipt] = await Promise.all([
      client.actors('validator', { height: height || undefined }),
      client.params(),
      client.balance(treasury, { height: height || undefined }),
      transaction && this.#sign(transaction).then(({ hash }) => findReceipt(client, hash, height)),
    ]);
    const param = (name: string): bigint => BigInt(params.get(`validator_${name}`)!);
    // The networks that the operator created before protocol version 4 give each validator one vote.
    const isByStake = voteWeightInForce(params, 'validator') === 'stake';
    return {
      height,
      stakes: new Map(
        validators.map(({ address, pausedHeight, unstakingHeight, punishedHeight, stakedAmount }) => [
          address,
          {
            pausedHeight: pausedHeight ?? undefined,
            isUnstaking: unstakingHeight !== null,
            punishedHeight,
            ...(isByStake && { power: stakedAmount }),
          },
        ]),
      ),
      recentMembers: new Set(blocks.flatMap(({ signers, missed }) => [...signers, ...(missed ?? [])])),
      recentSigners: new Set(blocks.flatMap(({ signers }) => signers)),
      minimumPauseBlocks: param('minimum_pause_blocks'),
      maxPauseBlocks: param('max_pause_blocks'),
      minimumStake: param('minimum_stake'),
      needsKeyProof: !canStakeAnyKey(params, treasury),
      treasuryBalance,
      receipt,
    };
  }

  /** @throws TX_REFUSED, NODE_* */
  async submit(transaction: PlannedTransaction): Promise<void> {
    await this.#source!.broadcast(await this.#sign(transaction));
  }

  #sign(transaction: PlannedTransaction): Promise<SignedTransaction> {
    return signPlanned(this.#network, transaction, this.#treasurySeed!, this.#validatorSeeds);
  }
}

/** Undefined if the transaction is in no block up to `height`. @throws TX_NOT_FOUND if the node is behind that */
async function findReceipt(client: Client, hash: string, height: bigint): Promise<ChainState['receipt']> {
  try {
    const committed = await client.call(getTx, { hash });
    return committed.height <= height ? { error: committed.error } : undefined;
  } catch (error) {
    const searched = searchedIn(error);
    if (searched === undefined || searched.to < height) throw error;
    return undefined;
  }
}

/**
 * After a machine restarts, the address in a pod's status may belong to a node of another network for a moment. Its
 * height would enter the journal, and this network's nodes would count as lagging from then on.
 */
async function hasGenesis(url: string, hash: string | undefined): Promise<boolean> {
  const request = { method: 'HEAD', redirect: 'error', signal: AbortSignal.timeout(NODE_TIMEOUT_MS) } as const;
  const response = await fetch(new URL(getGenesis.path, url), request).catch(() => undefined);
  return response?.headers.get('etag') === `"${hash}"`;
}

function ignoreNodeError(error: unknown): undefined {
  if (error instanceof CodedError) return undefined;
  throw error;
}
