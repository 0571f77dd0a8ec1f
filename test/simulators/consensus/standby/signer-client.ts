import { describeProgress, describeStart, findRoleChange } from '#actors/pocket/consensus/core/standby.ts';
import { isRequestPending } from '#actors/pocket/consensus/core/step.ts';
import { toFailureInput } from '#actors/pocket/consensus/shell/requests.ts';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import {
  type NodeReport,
  REPORT_MS,
  type Role,
  type SafetyRecord,
  type SignRequest,
} from '#actors/pocket/signer/protocol.ts';
import { isQuorumOf } from '#chain/consensus/validators.ts';
import type { SimulatedNode } from '../node/node.ts';
import type { World } from '../world/world.ts';
import { type Reply, type RoleReply, type SharedSigner, UNREACHABLE } from './shared-signer.ts';

/** After this time without a response, the real client drops its connection. */
const ANSWER_TIMEOUT_MS = 4_000;
const RETRY_MS = 250;

/** Models a node's link to its remote signer, and the loop of `RoleKeeper`, whose decisions are the real ones. */
export class SignerClient {
  readonly node: SimulatedNode;
  readonly signer: SharedSigner;
  /** A cut link drops everything, and neither end is told. */
  isCut = false;
  wantsHandover = false;
  readonly #world: World;
  readonly #delayMs: number;
  #term = 0;
  #reportedHeight = 0n;
  #isReporting = false;
  #timer = 0;
  /** The last incarnation of the node that was started. */
  #started = -1;

  constructor(world: World, node: SimulatedNode, signer: SharedSigner, delayMs: number) {
    this.#world = world;
    this.node = node;
    this.signer = signer;
    this.#delayMs = delayMs;
  }

  /** Starts the node in the role that the signer gives it, or as the active one if the signer is unreachable. */
  startNode() {
    const { node } = this;
    if (this.#started === node.crashes) return;
    this.#started = node.crashes;
    this.#term = 0;
    this.#isReporting = false;
    this.wantsHandover = false;
    this.#report(describeStart(BigInt(node.height + 1)), false, (role, record) => {
      // Without the record, the shell does not replay its journal. The signer has the last word either way.
      node.start({ isStandby: role?.term === 0, record: record ?? UNSIGNED_STATE });
      this.#schedule();
    });
  }

  /** Reports a new height at once. */
  observe() {
    if (this.node.state?.height !== this.#reportedHeight) this.#poll();
  }

  sign(id: number, request: SignRequest) {
    const { node } = this;
    const { state } = node;
    const isWanted = () => node.state === state && isRequestPending(state!, id);
    this.#exchange<Uint8Array>(
      (respond) => this.signer.sign(node, request, respond),
      (reply) => {
        if (!isWanted()) return;
        if (reply === UNREACHABLE) this.#after(RETRY_MS, () => isWanted() && this.sign(id, request));
        else
          node.input('body' in reply ? { kind: 'signed', id, signature: reply.body } : toFailureInput(id, reply.error));
      },
    );
  }

  #schedule() {
    const timer = ++this.#timer;
    this.#after(REPORT_MS, () => timer === this.#timer && this.#poll());
  }

  #poll() {
    const { node, wantsHandover } = this;
    const { state } = node;
    if (!state || this.#isReporting) return;
    this.#isReporting = true;
    this.#reportedHeight = state.height;
    const reached = [state.settings.self, ...state.sync.connected].map((address) => ({ address }));
    const report = { ...describeProgress(state, isQuorumOf(state.validators, reached)), wantsHandover };
    this.#report(report, state.isStandby, (role, record) => {
      if (record) node.input({ kind: 'takeOver', record });
      else if (role?.term === 0 && !state.isStandby) node.input({ kind: 'standBy' });
      if (role?.term === 0) this.wantsHandover = false;
      this.#isReporting = false;
      this.#schedule();
      this.observe();
    });
  }

  #report(report: NodeReport, isStandby: boolean, done: (role: Role | null, record?: SafetyRecord) => void) {
    const { node, signer } = this;
    const finish = (role: Role, record?: SafetyRecord) => {
      this.#term = role.term;
      done(role, record);
    };
    this.#exchange<RoleReply>(
      (respond) => signer.report(node, report, respond),
      (reply) => {
        if (!('body' in reply)) return done(null);
        const { role, commitQc } = reply.body;
        if (commitQc) node.input({ kind: 'missedDecision', commitQc });
        if (findRoleChange(isStandby, this.#term, role) !== 'takeOver') return finish(role);
        this.#exchange<SafetyRecord>(
          (respond) => signer.readRecord(respond),
          (record) => ('body' in record ? finish(role, record.body) : done(null)),
        );
      },
    );
  }

  #exchange<T>(send: (respond: (reply: Reply<T>) => void) => void, done: (reply: Reply<T>) => void) {
    const { crashes } = this.node;
    let isOpen = true;
    const settle = (reply: Reply<T>) => {
      if (!isOpen || crashes !== this.node.crashes) return;
      isOpen = false;
      done(reply);
    };
    this.#after(ANSWER_TIMEOUT_MS, () => {
      if (isOpen) this.signer.disconnect(this.node, !this.isCut);
      settle(UNREACHABLE);
    });
    this.#world.after(this.#delayMs, () => {
      if (!this.isCut) send((reply) => this.isCut || this.#after(this.#delayMs, () => settle(reply)));
    });
  }

  /** A timer of this incarnation of the node. It waits while the node is frozen. */
  #after(delayMs: number, run: () => void) {
    const { node } = this;
    const { crashes } = node;
    this.#world.after(delayMs, () => {
      if (crashes !== node.crashes) return;
      if (node.isPaused) node.whenRunning(run);
      else run();
    });
  }
}
