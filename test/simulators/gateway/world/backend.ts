import type { RandomSource } from '../../kit/random-source.ts';
import { CometBftNode } from '../nodes/cometbft-node.ts';
import { EthereumNode } from '../nodes/ethereum-node.ts';
import type { Node } from '../nodes/node.ts';
import { SOFTWARE, type Software } from '../nodes/software.ts';
import { SolanaNode } from '../nodes/solana-node.ts';
import { type Block, hex } from '../oracle/block-tree.ts';
import type { Call, Outcome, Stamp } from '../oracle/history.ts';
import { answerAt, KEPT_BLOCKS, type LogQuery, type NodeState, numberOf } from '../oracle/reference-node.ts';
import { NO_METHOD, ODD_ERRORS, type Refusal } from './dialects.ts';
import type { Environment } from './environment.ts';
import type { BackendFault } from './faults.ts';
import { hasFullNodes } from './settings.ts';

const MAX_HEALTHY_LAG_MS = 100;
/** In the profile `direct`, half of the backends get each block later: by up to two blocks, and at most by this. */
const MAX_LATE_MS = 1_500;
const NODES = { ethereum: EthereumNode, solana: SolanaNode, cometbft: CometBftNode };
const FAR_BEHIND_BLOCKS = 500;
const MAX_RESPONSE_MS = 3_000;
const UNRELIABLE: readonly BackendFault[] = ['down', 'outage', 'lost', 'errors'];
const STATE_METHOD = /^eth_(?:call|getBalance|getStorageAt|getTransactionCount)$/;

export interface RpcRequest extends Call {
  readonly id?: unknown;
}

/** The node, or the load-balanced nodes, behind one servicer or the fallback URL. It never lies. */
export class Backend {
  readonly index: number;
  readonly random: RandomSource;
  readonly software: Software | undefined;
  /** Called when a fault begins or ends. */
  readonly listeners = new Set<() => void>();
  readonly #world: Environment;
  readonly #faults = new Set<BackendFault>();
  readonly #traits: ReturnType<typeof drawTraits>;
  readonly #node: Node | undefined;
  /** Its position in the chain's list of heads. */
  #position: number;

  constructor(world: Environment, index: number) {
    this.index = index;
    this.random = world.random(`backend ${index}`);
    this.#world = world;
    this.#traits = drawTraits(this.random, world.scenario.blockMs);
    this.#position = Math.max(0, world.chain.heads.length - 1 - FAR_BEHIND_BLOCKS);
    const { software, chain, profile, blockMs } = world.scenario;
    const name = software[index % software.length];
    if (name === undefined || chain === 'unknown') return;
    const random = world.random(`software ${index}`);
    const isArchive = !hasFullNodes(profile) || random.happens(0.5);
    if (profile === 'direct' && random.happens(0.5))
      this.#traits.lagMs = random.between(MAX_HEALTHY_LAG_MS, Math.min(2 * blockMs, MAX_LATE_MS));
    this.software = SOFTWARE[name];
    this.#node = new NODES[chain](world.chain, this.software, isArchive);
    world.trace?.(`b${index} runs ${name}${isArchive ? ' as an archive' : ''}, ${this.lagMs} ms late`);
  }

  get lagMs(): number {
    return this.has('lag') ? this.#traits.faultyLagMs : this.#traits.lagMs;
  }

  /** `height` is that of its lowest node. */
  get state(): { readonly height: number; readonly mayFail: boolean } {
    const height = this.sync().number - (this.#isBalanced ? this.#world.syncAllowance : 0);
    return { height, mayFail: UNRELIABLE.some((fault) => this.has(fault)) };
  }

  has(fault: BackendFault): boolean {
    return this.#faults.has(fault);
  }

  set(fault: BackendFault, isActive: boolean): void {
    if (this.#world.clock.monotonicMs() > 0 || fault === 'stuck') this.sync();
    if (isActive) this.#faults.add(fault);
    else this.#faults.delete(fault);
    for (const listener of this.listeners) listener();
  }

  /** Imports the blocks that have reached it, and returns its head. */
  sync(): Block {
    const { chain, clock } = this.#world;
    const untilMs = clock.monotonicMs() - this.lagMs;
    if (!this.has('stuck') && !this.has('far-behind'))
      while ((chain.heads[this.#position + 1]?.sealedMs ?? Number.POSITIVE_INFINITY) <= untilMs) this.#position++;
    return chain.heads[this.#position]!;
  }

  /** The time that a message takes in one direction. */
  drawDelayMs(): number {
    const mostMs = (this.has('slow') ? MAX_RESPONSE_MS : this.#world.roundTripMs) / 2;
    return this.random.between(Math.ceil(mostMs - mostMs * this.#world.jitter), mostMs + 1);
  }

  /** Selects the node for one HTTP request. Returns how many heads it is behind the first. */
  drawNode(): number {
    return this.#isBalanced && this.random.happens(0.5) ? this.random.between(1, this.#world.syncAllowance + 1) : 0;
  }

  /** Returns the JSON-RPC response. @param behind from `drawNode` */
  run({ id, method, params = [] }: RpcRequest, behind = 0): object {
    const call = { method, params: this.#replaceUnexecuted({ method, params }) };
    const outcome = hasFullNodes(this.#world.scenario.profile)
      ? (this.software?.disabled?.[method] ?? this.#node?.answer(this.sync(), call) ?? 'no-method')
      : this.#answer(this.#stateOf(behind), call);
    if (typeof outcome !== 'string' && method === 'eth_getLogs') this.#world.onRange?.();
    if (typeof outcome !== 'string') return { jsonrpc: '2.0', id, ...outcome };
    const known = outcome === 'no-method' ? [NO_METHOD] : this.#world.dialect.errors[outcome];
    const errors = known === undefined || this.has('wording') ? ODD_ERRORS : known;
    return { jsonrpc: '2.0', id, error: errors[this.#traits.wording % errors.length] };
  }

  /** The gateway assumes that a backend without batches is one node. */
  get #isBalanced(): boolean {
    return this.has('balanced') && !this.has('no-batches');
  }

  /** See `servesOlderState`. The gateway assumes that no node behind a load balancer does this. */
  #replaceUnexecuted({ method, params }: Call): Call['params'] {
    if (!this.software?.servesOlderState || this.#isBalanced || !STATE_METHOD.test(method)) return params;
    const block = params.at(-1);
    const number = Number(block instanceof Object ? Object.values(block)[0] : block);
    const executed = this.sync().number;
    return number > executed && number <= this.#world.chain.head.number ? params.with(-1, hex(executed)) : params;
  }

  #stateOf(behind: number): NodeState {
    const { chain, clock, records, syncAllowance, unsealedHash } = this.#world;
    const { keepsReplaced, truncates, indexMs } = this.#traits;
    const nowMs = clock.monotonicMs();
    const first = this.sync();
    const other = chain.heads[this.#position - behind]!;
    const head = Math.abs(first.number - other.number) <= syncAllowance ? other : first;
    const isIndexing = this.has('late-index') && head === first && nowMs < head.sealedMs + this.lagMs + indexMs;
    records.servedMs.set(head, nowMs);
    if (isIndexing) records.unindexedMs.set(head, nowMs);
    if (this.#isBalanced) records.balanced.add(head);
    return {
      tree: chain,
      head,
      isPruned: this.has('pruned'),
      keepsReplaced,
      truncates,
      isIndexing,
      unsealedHash: head === chain.head ? unsealedHash : undefined,
    };
  }

  #answer(node: NodeState, call: Call): Outcome | Refusal {
    const { chain, dialect, records, scenario } = this.#world;
    const { method, params } = call;
    const [subject] = params;
    const stamp: Stamp = { order: ++records.calls, subject };
    if (this.has('errors') && this.random.happens(0.7)) return 'busy';
    if (method === dialect.write) {
      records.writes.set(subject, [...(records.writes.get(subject) ?? []), { order: stamp.order, isReported: false }]);
      chain.submit(String(subject));
      return { result: subject };
    }
    if (method === dialect.readAt) {
      const age = node.head.number - Number(subject);
      return age < 0 ? 'no-block' : node.isPruned && age > KEPT_BLOCKS ? 'pruned' : { result: stamp };
    }
    if (method === dialect.read) return { result: stamp };
    if (scenario.chain !== 'ethereum') return method === dialect.height ? { result: node.head.number } : 'no-method';
    if (method === 'eth_gasPrice' || params[1] === 'pending') return { result: stamp };
    return this.#findLimit(node, call) ?? this.#read(node, call);
  }

  #read(node: NodeState, call: Call): Outcome | Refusal {
    const outcome = answerAt(node, call);
    const isAhead = outcome === 'no-block' && STATE_METHOD.test(call.method) && hasBlockNumber(call.params);
    return (isAhead && !this.has('wording') && this.#node?.answer(node.head, call)) || outcome;
  }

  #findLimit(node: NodeState, { method, params }: Call): Refusal | undefined {
    if ((this.has('tags-only') || this.has('errors')) && STATE_METHOD.test(method)) {
      if (!hasBlockNumber(params)) this.#world.records.tagsOnly.add(node.head);
      else if (this.has('tags-only')) return 'pruned';
    }
    if (!this.has('range-limit') || method !== 'eth_getLogs') return undefined;
    const { fromBlock, toBlock } = params[0] as LogQuery;
    return numberOf(node, toBlock) - numberOf(node, fromBlock) >= this.#traits.maxRange ? 'range' : undefined;
  }
}

function hasBlockNumber(params: Call['params']): boolean {
  return /"0x[0-9a-f]{2,8}"/.test(JSON.stringify(params));
}

/** How the backend's software behaves, and how strong its faults are when it has them. */
function drawTraits(random: RandomSource, blockMs: number) {
  return {
    keepsReplaced: random.happens(0.5),
    truncates: random.happens(0.7),
    wording: random.between(0, 30),
    lagMs: random.between(0, MAX_HEALTHY_LAG_MS),
    faultyLagMs: random.between(MAX_HEALTHY_LAG_MS, random.pick([1, 3, 12]) * blockMs),
    indexMs: random.between(blockMs / 5, blockMs),
    maxRange: random.pick([3, 8, 20]),
  };
}
