import { create } from '@bufbuild/protobuf';
import { CodedError, hasCode } from '../../../runtime/errors.ts';
import { MsgUpdateClientSchema } from '../chain/gen/ibc/client_pb.ts';
import { ClientStateSchema, ConsensusStateSchema, HeaderSchema } from '../chain/gen/ibc/tendermint_pb.ts';
import { verifyMembership, verifyNonMembership } from '../chain/ibc/ics23/verify.ts';
import { type IbcMessage, pack } from '../chain/ibc/messages.ts';
import { COMMITMENT_PREFIX, clientStateKey, consensusStateKey } from '../chain/ibc/paths.ts';
import { heightOf } from '../chain/ibc/tendermint/height.ts';
import { verifyUpdate } from '../chain/ibc/tendermint/verify-header.ts';
import type { Chain, CommittedHeader, CreatedIds, Proofs, StoredState } from './core/chain.ts';
import { type ClientView, clientStatus, contradicts } from './core/client.ts';
import { splitIntoTransactions } from './core/transactions.ts';
import { decodeStored, invalidResponse, quote } from './core/untrusted.ts';

/** Enough for a hundred complete changes of the validators between two updates. */
const MAX_BISECTION_STEPS = 512;

/** A client on the chain `host` that follows the chain `source`. */
export class LightClient {
  readonly host: Chain;
  readonly source: Chain;
  readonly id: string;

  constructor(host: Chain, source: Chain, id: string) {
    this.host = host;
    this.source = source;
    this.id = id;
  }

  /** @throws IBC_LINK_INVALID */
  async load(): Promise<ClientView> {
    const id = await this.host.clientInUse(this.id);
    const stored = await this.host.read(clientStateKey(id));
    if (stored === null) throw new CodedError('IBC_LINK_INVALID', `${this.host.name} has no client ${id}.`);
    const state = decodeStored(ClientStateSchema, stored);
    const latest = await this.storedState({ id, state }, state.latestHeight?.revisionHeight ?? 0n);
    // ibc-go deletes expired states, and nothing is left of a client that expired. It counts as expired long ago.
    const none = { height: 0n, state: create(ConsensusStateSchema) };
    return { id, state, latest: latest ?? none, hostTimeNs: (await this.host.head()).timeNs };
  }

  /** @throws IBC_CLIENT_FROZEN, IBC_CLIENT_EXPIRED */
  async loadActive(): Promise<ClientView> {
    const view = await this.load();
    this.requireActive(view);
    return view;
  }

  requireActive(view: ClientView): void {
    const status = clientStatus(view);
    if (status === 'active') return;
    const code = status === 'frozen' ? 'IBC_CLIENT_FROZEN' : 'IBC_CLIENT_EXPIRED';
    throw new CodedError(code, `The client ${view.id} on ${this.host.name} is ${status}. It must be recovered.`);
  }

  async storedState({ id, state }: Pick<ClientView, 'id' | 'state'>, height: bigint): Promise<StoredState | null> {
    const stored = await this.host.read(consensusStateKey(id, heightOf(state.chainId, height)));
    return stored === null ? null : { height, state: decodeStored(ConsensusStateSchema, stored) };
  }

  /** Fetches proofs from the source, and verifies them against the header that comes with them. @throws IBC_PROOF_INVALID */
  async prove(keys: readonly string[]): Promise<Proofs> {
    const { signedHeader, values } = await this.source.prove(keys);
    if (values.length !== keys.length) throw invalidResponse('it has not one proof for each key');
    const [specs, root] = [this.source.proofSpecs, signedHeader.header.appHash];
    for (const [i, { value, proof }] of values.entries()) {
      const path = [Buffer.from(COMMITMENT_PREFIX), Buffer.from(keys[i]!)] as const;
      if (value === null) verifyNonMembership(specs, root, path, proof);
      else verifyMembership(specs, root, path, value, proof);
    }
    return { signedHeader, values };
  }

  /**
   * The messages after which the client has this header.
   * @param view must be read before the header. Then the header is not older, even if another relayer updates the client.
   */
  async updatesTo(view: ClientView, target: CommittedHeader): Promise<IbcMessage[]> {
    const { header } = target;
    this.requireSource(view, header.chainId);
    if (header.height > view.latest.height) return this.buildUpdates(view, view.latest, target);
    if (header.height === view.latest.height && !contradicts(view.latest, header)) return [];
    const where = `height ${view.latest.height} of ${this.source.name}`;
    throw header.height === view.latest.height
      ? new CodedError(
          'IBC_CLIENT_CONFLICT',
          `The client ${view.id} on ${this.host.name} has another header at ${where}.`,
        )
      : new CodedError('IBC_HEADER_UNAVAILABLE', `The client is at ${where}, but the node is at ${header.height}.`);
  }

  /** @throws IBC_LINK_INVALID */
  requireSource({ id, state }: ClientView, chainId: string): void {
    if (chainId === state.chainId) return;
    const followed = `The client ${id} on ${this.host.name} follows ${quote(state.chainId)}`;
    throw new CodedError(
      'IBC_LINK_INVALID',
      `${followed}, but the URL of ${this.source.name} serves ${quote(chainId)}.`,
    );
  }

  /**
   * Builds the updates from a trusted state to a header, and verifies them as the host will. Where the validators have
   * changed too much for one update, it halves the distance.
   */
  async buildUpdates(view: ClientView, from: StoredState, target: CommittedHeader): Promise<IbcMessage[]> {
    const messages: IbcMessage[] = [];
    const pending = [target];
    let trusted = from;
    for (let step = 0; step < MAX_BISECTION_STEPS; step++) {
      const signedHeader = pending.at(-1)!;
      const { chainId, height } = signedHeader.header;
      const [validatorSet, trustedValidators] = await Promise.all([
        this.source.validators(height),
        this.source.validators(trusted.height + 1n),
      ]);
      const trustedHeight = heightOf(chainId, trusted.height);
      const update = create(HeaderSchema, { signedHeader, validatorSet, trustedHeight, trustedValidators });
      try {
        trusted = { height, state: verifyUpdate(view.state, trusted.state, update, view.hostTimeNs) };
      } catch (error) {
        if (!hasCode(error, 'IBC_NOT_ENOUGH_TRUST')) throw error;
        pending.push(await this.#headerBetween(trusted.height, height));
        continue;
      }
      messages.push(create(MsgUpdateClientSchema, { clientId: view.id, clientMessage: pack(HeaderSchema, update) }));
      if (pending.pop() === target) return messages;
    }
    throw new CodedError('IBC_NOT_ENOUGH_TRUST', `Bisection from height ${from.height} got only to ${trusted.height}.`);
  }

  /** Sends messages to the host in as few transactions as fit. Returns what the last one created. */
  async submit(messages: readonly IbcMessage[]): Promise<CreatedIds> {
    let created: CreatedIds = {};
    for (const items of splitIntoTransactions(
      messages.map((message) => ({ message })),
      this.host.limits,
    )) {
      created = await this.host.submit(items.map(({ message }) => message));
    }
    return created;
  }

  async #headerBetween(low: bigint, high: bigint): Promise<CommittedHeader> {
    const found = await this.source.headerBetween(low, high);
    if (found !== null && found.header.height > low && found.header.height < high) return found;
    throw new CodedError('IBC_HEADER_UNAVAILABLE', `${this.source.name} has no header between ${low} and ${high}.`);
  }
}
