import * as z from 'zod';
import { voteWeightInForce } from '../../actors/pocket/chain/governance/voting-rules.ts';
import { CodedError } from '../../runtime/errors.ts';
import { httpUrl } from '../../runtime/http/listen.ts';
import { Client, messages, type SignedTransaction, signerFromKey, signTransaction } from '../../sdk/client.ts';
import { chainIdOf, serviceUrlOf } from '../core/genesis.ts';
import { PORTS } from '../core/names.ts';
import type { ChainState, NodeHealth, Observation } from '../core/observation.ts';
import type { Network, PlannedTransaction } from '../core/resource.ts';

const NODE_TIMEOUT_MS = 5_000;
/** The nodes that are asked for the chain's state before a pass gives up. */
const MAX_SOURCES = 3;
/** A commit needs only a quorum, so a healthy validator is absent from a few blocks in a row now and then. */
const RECENT_BLOCKS = 5;

const blocksSchema = z.object({
  blocks: z
    .array(z.object({ height: z.int(), signers: z.array(z.string()), missed: z.array(z.string()).nullable() }))
    .min(1),
});

/** A network's chain during one pass. Nodes are reached by the addresses of their pods, because a Service would hide which one answers. */
export class Chain {
  readonly #network: Network;
  readonly #objects: Observation['objects'];
  readonly #treasurySeed: string | undefined;
  /** The node that `observe` read the state from. */
  #source: Client | undefined;

  constructor(network: Network, objects: Observation['objects'], treasurySeed: string | undefined) {
    this.#network = network;
    this.#objects = objects;
    this.#treasurySeed = treasurySeed;
  }

  /** A node that does not answer is a fact for the planner, not an error. */
  async observe(): Promise<Pick<Observation, 'nodes' | 'chain'>> {
    const { journal } = this.#network.status;
    const nodes = new Map<number, NodeHealth>();
    const sources: { client: Client; height: bigint }[] = [];
    await Promise.all(
      journal.members.map(async ({ id }) => {
        const pod = this.#objects.get(id)?.pod;
        if (pod?.ip === undefined || pod.isTerminating) return;
        const client = new Client(httpUrl(pod.ip, PORTS.rpc), { timeoutMs: NODE_TIMEOUT_MS });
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
    const { blocks } = await client.requestJson(
      '/v1/query/blocks',
      { per_page: RECENT_BLOCKS, sort: 'desc' },
      blocksSchema,
    );
    const height = BigInt(blocks[0]!.height);
    const { transaction } = this.#network.status.journal;
    // The height is read first: a transaction that is not found now is in no block up to it.
    const [validators, params, treasuryBalance, committed] = await Promise.all([
      client.actors('validator', { height }),
      client.params(),
      client.balance(signerFromKey(this.#treasurySeed!).address, { height }),
      transaction && this.#sign(transaction).then(({ hash }) => client.transaction(hash)),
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
      treasuryBalance,
      receipt: committed && committed.height <= height ? { error: committed.error } : undefined,
    };
  }

  /** @throws TX_REFUSED, NODE_* */
  async submit(transaction: PlannedTransaction): Promise<void> {
    await this.#source!.broadcast(await this.#sign(transaction));
  }

  /** Ed25519 is deterministic and so is the nonce, so every process makes the same bytes. */
  #sign({ type, id, stake, validUntilHeight }: PlannedTransaction): Promise<SignedTransaction> {
    const treasury = signerFromKey(this.#treasurySeed!);
    const serviceUrl = serviceUrlOf(this.#network, id);
    const { address } = this.#network.status.journal.members.find((member) => member.id === id)!;
    const common = { actorType: 'validator', signer: treasury.address } as const;
    const message =
      type === 'stake'
        ? messages.stake({ ...common, serviceUrl, publicKey: stake!.publicKey, amount: BigInt(stake!.amount) })
        : messages[type]({ ...common, address });
    const networkId = chainIdOf(this.#network);
    return signTransaction({ message, networkId, validUntilHeight, nonce: 'operator' }, treasury);
  }
}

/**
 * After a machine restarts, the address in a pod's status may belong to a node of another network for a moment. Its height would
 * enter the journal, and this network's nodes would count as lagging from then on.
 */
async function hasGenesis(url: string, hash: string | undefined): Promise<boolean> {
  const request = { method: 'HEAD', redirect: 'error', signal: AbortSignal.timeout(NODE_TIMEOUT_MS) } as const;
  const response = await fetch(new URL('/v1/genesis', url), request).catch(() => undefined);
  return response?.headers.get('etag') === `"${hash}"`;
}

function ignoreNodeError(error: unknown): undefined {
  if (error instanceof CodedError) return undefined;
  throw error;
}
