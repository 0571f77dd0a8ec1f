import { setTimeout as sleep } from 'node:timers/promises';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { slotAt } from '#actors/byron/chain/slots.ts';
import { readGenesisFile } from '#actors/byron/genesis-file.ts';
import { followChain } from '#actors/byron/network/client.ts';
import { submitTransaction } from '#actors/byron/network/submit.ts';
import { loadByronConfig } from '#config/byron.ts';
import { homeLayout } from '#config/home-layout.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { toHex } from '#wasm/bytes.ts';
import type { LocalnetLayout } from '../files.ts';
import { LocalNode } from '../local-node.ts';
import { readAccounts } from './accounts.ts';
import { ChainView } from './chain-view.ts';
import { type ByronLocalnetStatus, type ByronNodeStatus, writeStatus } from './status-file.ts';
import { type Transfer, type TransferRequest, Transfers } from './transfers.ts';

/** Slots to wait for the previous transfer to be included. */
const TIMEOUT_SLOTS = 10;
const ORIGIN = { slot: 0n, hash: new Uint8Array() };

export interface LocalnetNode {
  readonly node: LocalNode<ByronNodeStatus>;
  readonly view: ChainView;
}

/** Runs a directory's nodes as processes and tracks each one's chain. localnet.json reflects every change. */
export class ByronLocalnet {
  readonly genesis: Genesis;
  readonly members: readonly LocalnetNode[];
  readonly payments: Transfers;
  readonly #layout: LocalnetLayout;
  readonly #note: (text: string) => void;
  #status: ByronLocalnetStatus;

  /** @param script the path of the CLI */
  constructor(layout: LocalnetLayout, status: ByronLocalnetStatus, script: string, note: (text: string) => void) {
    const home = homeLayout(layout.home(1));
    const { signatureShare, genesis_file, requiresMagic } = loadByronConfig(home);
    this.#layout = layout;
    this.#status = status;
    this.#note = note;
    this.genesis = readGenesisFile(genesis_file, requiresMagic).genesis;
    this.payments = new Transfers(readAccounts(layout), this.genesis);
    const options = { script, command: ['byron'], note, changed: () => this.#write() };
    this.members = status.nodes.map((one) => ({
      node: new LocalNode({ ...options, status: one }),
      view: new ChainView(this.genesis, signatureShare),
    }));
  }

  /** The current slot; negative before the chain starts. */
  get slot(): bigint {
    return slotAt(this.genesis, Date.now());
  }

  /** The running nodes. */
  get running(): readonly LocalnetNode[] {
    return this.members.filter(({ node }) => node.status.state === 'running');
  }

  /** The running nodes with the longest chain. The others are still syncing. */
  get current(): readonly LocalnetNode[] {
    const numbers = this.running.map(({ view }) => view.state.tip?.number ?? -1n);
    const best = numbers.reduce((a, b) => (a > b ? a : b), 0n);
    return this.running.filter((_, i) => numbers[i] === best);
  }

  /** Whether all running nodes have the same tip. */
  get agrees(): boolean {
    const tips = new Set(this.running.map(({ view }) => view.tip));
    return tips.size === 1 && !tips.has('');
  }

  /** Records that the control socket is open. */
  opened(control: string): void {
    this.#status = { ...this.#status, pid: process.pid, control };
    this.#write();
  }

  /** Resolves when every node is up. @throws NODE_START_FAILED */
  async start(): Promise<void> {
    await Promise.all(this.members.map(({ node }) => node.start()));
    for (const member of this.members) void this.#follow(member);
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map(({ node }) => node.stop()));
    this.#status = { ...this.#status, pid: null, control: null };
    this.#write();
  }

  killNow(): void {
    for (const { node } of this.members) node.killNow();
  }

  /** @throws NODE_NUMBER */
  member(number: number): LocalnetNode {
    const member = this.members[number - 1];
    if (member !== undefined) return member;
    throw new CodedError('NODE_NUMBER', `there is no node ${number}: use a number from 1 to ${this.members.length}`);
  }

  /** Builds and submits a transaction, and returns its id. @throws USAGE, BYRON_NO_MONEY, TX_REFUSED, PEER_… */
  async pay(request: TransferRequest, { node, view }: LocalnetNode): Promise<string> {
    const payment = this.payments.make(request, view.state, this.slot);
    try {
      await this.#submit(payment, node);
    } catch (error) {
      this.payments.dropped(payment);
      throw error;
    }
    return toHex(payment.id);
  }

  /** Like `pay`, but waits while the account has another transfer pending. */
  async payInTurn(request: TransferRequest, member: LocalnetNode): Promise<string> {
    for (let slots = 1; ; slots++) {
      try {
        return await this.pay(request, member);
      } catch (error) {
        if (slots === TIMEOUT_SLOTS || toErrorRecord(error).data.isSpending !== true) throw error;
        await sleep(Number(this.genesis.parameters.slotDuration));
      }
    }
  }

  /** Resubmits overdue transfers. A node ignores those that it already has. */
  async repeat({ node }: LocalnetNode): Promise<void> {
    // A rejected transfer is either in a block that has not been seen here yet, or will be resubmitted.
    for (const payment of this.payments.overdue(this.slot)) await this.#submit(payment, node).catch(() => undefined);
  }

  async #submit(payment: Transfer, { status }: LocalNode<ByronNodeStatus>): Promise<void> {
    await submitTransaction(status.socket, this.genesis.magic, payment.bytes);
    this.payments.submitted(payment, this.slot);
  }

  /** Runs until this process exits. */
  async #follow({ node, view }: LocalnetNode): Promise<void> {
    const { magic, k } = this.genesis;
    try {
      for await (const event of followChain({ socket: node.status.socket, magic, k, from: ORIGIN }))
        this.payments.included(view.take(event), this.slot);
    } catch (error) {
      const { code, message } = toErrorRecord(error);
      this.#note(`stopped following node ${node.number}: ${code}: ${message}`);
    }
  }

  #write(): void {
    this.#status = { ...this.#status, nodes: this.members.map(({ node }) => node.status) };
    writeStatus(this.#layout, this.#status);
  }
}
