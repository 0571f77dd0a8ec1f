import { eventsOf } from '#actors/pocket/consensus/testing/events.ts';
import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { modelKeys } from './node/keys.ts';
import type { SimulatedNode } from './node/node.ts';
import type { Command } from './script.ts';
import { World } from './world/world.ts';

const STEPS: Readonly<Record<string, number>> = {
  newround: STEP_NEWROUND,
  prepare: STEP_PREPARE,
  precommit: STEP_PRECOMMIT,
  commit: STEP_COMMIT,
  decide: STEP_DECIDE,
};
const TYPES: Readonly<Record<string, number>> = { proposal: MESSAGE_PROPOSE, vote: MESSAGE_VOTE };
/** The timeout of an expectation without `within`. */
const AT_ONCE_MS = 0;
const MAX_NODES = 22;

/** Messages that do not arrive. */
interface Drop {
  readonly step: number | null;
  readonly type: number | null;
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/**
 * Runs a script on a simulated network. Nodes are named a, b, … in address order, and the twin of b is b'. The leaders
 * of height 1 are b, c, … by round. Later ones are drawn, in epochs of four blocks.
 *
 * - `nodes 4 [seed 7 | version 5]` starts a network. The default seed is 1.
 * - `twin b` runs a second node with the key of b. It must precede the first `run` or `within`.
 * - `run 2s` advances time.
 * - `crash a b` kills processes, `power a` also loses unsynced data, and `restart a` starts nodes.
 * - `partition a b | c d` delivers messages only within each group. `connect`, `cut` and `drop` are described below.
 * - `heal` removes all of these network faults.
 * - `expect` asserts a condition, and `status` prints one line for each node.
 */
export class ScriptRunner {
  #world: World | null = null;
  readonly #drops: Drop[] = [];
  /** The block hashes that were sent, by key and position. */
  readonly #signed = new Map<string, string>();
  /** Keys that signed two blocks at one position. */
  readonly #doubleSigners = new Set<string>();

  /** Runs a command. @returns its output @throws if it fails or is unknown */
  run({ words }: Command): string[] {
    const [name = '', ...rest] = words;
    if (name === 'status') return this.#started.nodes.map(statusOf);
    const commands: Record<string, () => unknown> = {
      nodes: () => this.#nodes(rest),
      twin: () => this.#twin(this.#node(rest[0])),
      run: () => this.#started.run(durationMs(rest[0])),
      crash: () => this.#each(rest, (node) => node.crash('process')),
      power: () => this.#each(rest, (node) => node.crash('power')),
      restart: () => this.#each(rest, (node) => node.start()),
      partition: () => this.#partition(rest),
      connect: () => this.#connect(rest),
      cut: () => this.#cut(rest),
      heal: () => this.#heal(),
      drop: () => this.#drops.push(this.#dropOf(rest)),
      expect: () => this.#expect(rest),
    };
    if (!Object.hasOwn(commands, name)) throw new Error(`no such command: ${name}`);
    commands[name]!();
    return [];
  }

  get #started(): World {
    if (!this.#world) throw new Error('begin with nodes N');
    return this.#world;
  }

  #nodes([count, word, value]: readonly string[]) {
    if (this.#world) throw new Error('there are nodes already');
    const validators = Number(count);
    if (!(validators >= 1 && validators <= MAX_NODES) || ![undefined, 'seed', 'version'].includes(word)) {
      throw new Error(`nodes N [seed S | version V], with N from 1 to ${MAX_NODES}`);
    }
    const protocol = word === 'version' ? { version: Number(value) } : {};
    const world = new World(modelKeys(validators), word === 'seed' ? Number(value ?? 1) : 1, {}, protocol);
    this.#world = world;
    world.twinLoss = 0;
    world.network.filter = (from, to, message) =>
      this.#passes(world.nodes[from.index]!, world.nodes[to.index]!, message);
    world.addValidators().start();
  }

  /** Adds a second honest node with the same key and its own disk. */
  #twin(node: SimulatedNode) {
    if (node.height > 0) throw new Error('make twins before the first block');
    this.#started.add({ ...node.options, liar: true }).start();
  }

  /** Sees every message that is sent. Returns false to drop it. */
  #passes(from: SimulatedNode, to: SimulatedNode, message: ConsensusMessage): boolean {
    const { height, round, step, type, blockHash } = message;
    if (blockHash) {
      const key = this.#nameOf(message.address);
      const position = `${key} ${height}/${round}/${step}/${type}`;
      const content = toHex(blockHash);
      if ((this.#signed.get(position) ?? content) !== content) this.#doubleSigners.add(key);
      this.#signed.set(position, content);
    }
    return !this.#drops.some(
      (drop) =>
        (drop.step === null || drop.step === step) &&
        (drop.type === null || drop.type === type) &&
        (drop.from.length === 0 || drop.from.includes(from.name)) &&
        (drop.to.length === 0 || drop.to.includes(to.name)),
    );
  }

  #partition(words: readonly string[]) {
    const groups = words.join(' ').split('|');
    const group = new Map<number, number>();
    groups.forEach((names, index) => {
      for (const name of names.split(' ').filter((one) => one !== '')) group.set(this.#node(name).index, index);
    });
    this.#started.network.split(this.#started.nodes, ({ index }) => group.get(index) ?? -1 - index);
  }

  /** `connect a-b b-c`: keeps only these links. */
  #connect(words: readonly string[]) {
    const links = words.map((pair) => pair.split('-').map((name) => this.#node(name)));
    if (links.some(({ length }) => length !== 2)) throw new Error('connect NAME-NAME NAME-NAME …');
    this.#started.mesh.connect(this.#started.nodes, links as [SimulatedNode, SimulatedNode][]);
  }

  /** `cut a to b c`: drops messages from a to b and c. */
  #cut(words: readonly string[]) {
    const to = words.indexOf('to');
    if (to < 1) throw new Error('cut NAMES to NAMES');
    for (const from of words.slice(0, to)) {
      for (const other of words.slice(to + 1)) this.#started.network.cut(this.#node(from), this.#node(other));
    }
  }

  #heal() {
    this.#started.network.heal();
    this.#drops.length = 0;
  }

  /** `drop [STEP] [proposal|vote] [from NAMES] [to NAMES]`: drops the messages that match. */
  #dropOf(words: readonly string[]): Drop {
    let step: number | null = null;
    let type: number | null = null;
    const names: Record<'from' | 'to', string[]> = { from: [], to: [] };
    let side: 'from' | 'to' | null = null;
    for (const word of words) {
      if (word === 'from' || word === 'to') side = word;
      else if (side) names[side].push(this.#node(word).name);
      else if (word in STEPS) step = STEPS[word]!;
      else if (word in TYPES) type = TYPES[word]!;
      else throw new Error(`drop does not know "${word}"`);
    }
    return { step, type, ...names };
  }

  /**
   * `expect WHAT [on NAMES] [within TIME]`, by default on all running nodes. WHAT is `height N` (at least N),
   * `round N`, `leader b`, `locked [no]`, `prepared [no]`, `equivocation b` (the node has reported it) or
   * `double-sign b` (two conflicting messages were sent).
   */
  #expect(words: readonly string[]) {
    const [what = '', ...rest] = words;
    const within = rest.indexOf('within');
    const limitMs = within < 0 ? AT_ONCE_MS : durationMs(rest[within + 1]);
    const head = within < 0 ? rest : rest.slice(0, within);
    const on = head.indexOf('on');
    const subject = on < 0 ? head : head.slice(0, on);
    const nodes =
      on < 0 ? this.#started.nodes.filter(({ up }) => up) : head.slice(on + 1).map((name) => this.#node(name));
    const holds = this.#expectation(what, subject);
    const missing = () => nodes.filter((node) => holds(node) !== true);
    this.#started.run(limitMs, () => missing().length === 0);
    const [first] = missing();
    if (first) throw new Error(`expected ${words.join(' ')}, but ${holds(first)}`);
  }

  /** The returned check gives true, or a description of the actual state. */
  #expectation(what: string, [subject = '']: readonly string[]): (node: SimulatedNode) => true | string {
    switch (what) {
      case 'height':
        return (node) => node.height >= Number(subject) || `${node.name} has ${node.height}`;
      case 'round':
        return (node) => viewOf(node).round === Number(subject) || `${node.name} is in ${viewOf(node).round}`;
      case 'leader':
        return (node) => {
          const leader = this.#nameOf(viewOf(node).leader.address);
          return leader === subject || `${node.name} follows ${leader}`;
        };
      case 'locked':
        return (node) => (node.state?.lockedQc != null) === (subject !== 'no') || `${node.name}: ${statusOf(node)}`;
      case 'prepared':
        return (node) => (node.state?.prepareQc != null) === (subject !== 'no') || `${node.name}: ${statusOf(node)}`;
      case 'equivocation':
        return (node) => reports(node, this.#node(subject).options.address) || `${node.name} has not reported one`;
      case 'double-sign':
        return () => this.#doubleSigners.has(subject) || `only ${[...this.#doubleSigners].join(' ') || 'nobody'} did`;
      default:
        throw new Error(`nothing to expect of "${what}"`);
    }
  }

  #each(names: readonly string[], act: (node: SimulatedNode) => void) {
    for (const name of names) act(this.#node(name));
  }

  #node(name: string | undefined): SimulatedNode {
    const found = this.#started.nodes.find((node) => node.name === name);
    if (!found)
      throw new Error(`no node "${name}"; there are ${this.#started.nodes.map((node) => node.name).join(' ')}`);
    return found;
  }

  #nameOf(address: Uint8Array): string {
    return this.#started.nodesOf(address)[0]?.name ?? '?';
  }
}

function viewOf(node: SimulatedNode) {
  if (!node.state) throw new Error(`${node.name} is down`);
  return node.state.view;
}

function reports(node: SimulatedNode, address: Uint8Array): boolean {
  return eventsOf(node, 'equivocation').some((event) => event.address === toHex(address));
}

/** One line with a node's blocks, view and certificates. */
function statusOf(node: SimulatedNode): string {
  const committed = node.height;
  if (!node.state) return `${node.name}: ${committed} blocks, down`;
  const { height, view, prepareQc, lockedQc } = node.state;
  const held = [prepareQc && `prepared in ${prepareQc.qc.round}`, lockedQc && `locked in ${lockedQc.qc.round}`];
  const position = `${committed} blocks, height ${height} round ${view.round} step ${view.step}`;
  return [`${node.name}: ${position}`, ...held.filter((one) => one)].join(', ');
}

/** `2s` or `500ms`. */
function durationMs(text: string | undefined): number {
  const match = /^(\d+)(ms|s)$/.exec(text ?? '');
  if (!match) throw new Error(`a time is written 2s or 500ms, not "${text}"`);
  return Number(match[1]) * (match[2] === 's' ? 1_000 : 1);
}
