import { create } from '@bufbuild/protobuf';
import { printable } from '#api/client/node-error.ts';
import { max, min } from '#chain/encoding/bigint.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import type { ValidatorSet } from '#chain/gen/ibc/cometbft_pb.ts';
import { ClientStateSchema, ConsensusStateSchema, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { verifyMembership, verifyNonMembership } from '#chain/ibc/ics23/verify.ts';
import { type IbcMessage, pack } from '#chain/ibc/messages.ts';
import { COMMITMENT_PREFIX, clientStateKey, consensusStateKey } from '#chain/ibc/paths.ts';
import { cometValidatorsHash } from '#chain/ibc/tendermint/hashes.ts';
import { heightOf } from '#chain/ibc/tendermint/height.ts';
import { verifyUpdate } from '#chain/ibc/tendermint/verify-header.ts';
import { CodedError, hasCode, orNull } from '#runtime/errors.ts';
import type { Chain, CommittedHeader, CreatedIds, Proofs, StoredState } from './core/chain.ts';
import { type ClientView, clientStatus, contradicts } from './core/client.ts';
import { decodeStored, invalidResponse } from './core/untrusted.ts';
import { sendMessages } from './send-batch.ts';

/** Enough for a hundred complete changes of the validators between two updates. */
const MAX_BISECTION_STEPS = 512;
/** A node answers with these for a height that it has pruned. */
const PRUNED = ['IBC_ENDPOINT_ERROR', 'HEIGHT_PRUNED', 'BLOCK_NOT_FOUND', 'CHECKPOINT_NOT_FOUND'];
/** The node goes on pruning while it is asked. */
const PRUNING_MARGIN_BLOCKS = 2n;

/** A client on the chain `host` that follows the chain `source`. */
export class LightClient {
  readonly host: Chain;
  readonly source: Chain;
  readonly id: string;
  /** The validators of the last update that was built here. */
  #lastValidators: ValidatorSet | undefined;

  constructor(host: Chain, source: Chain, id: string) {
    this.host = host;
    this.source = source;
    this.id = id;
  }

  /** @throws IBC_LINK_INVALID */
  async load(): Promise<ClientView> {
    // Reads never go back, so the state is at least as new as the time by which its expiry is judged.
    const { timeNs: hostTimeNs } = await this.host.head();
    const id = await this.host.clientInUse(this.id);
    const stored = await this.host.read(clientStateKey(id));
    if (stored === null) throw new CodedError('IBC_LINK_INVALID', `${this.host.name} has no client ${id}.`);
    const state = decodeStored(ClientStateSchema, stored);
    const latest = await this.storedState({ id, state }, state.latestHeight?.revisionHeight ?? 0n);
    // ibc-go deletes expired states, and nothing is left of a client that expired. It counts as expired long ago.
    const none = { height: 0n, state: create(ConsensusStateSchema) };
    return { id, state, latest: latest ?? none, hostTimeNs };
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

  /** The time at which the host would execute an update that is sent now, however long it has been idle. */
  nextBlockTimeNs({ hostTimeNs }: ClientView): bigint {
    return max(hostTimeNs, this.host.nowNs());
  }

  async storedState({ id, state }: Pick<ClientView, 'id' | 'state'>, height: bigint): Promise<StoredState | null> {
    const stored = await this.host.read(consensusStateKey(id, heightOf(state.chainId, height)));
    return stored === null ? null : { height, state: decodeStored(ConsensusStateSchema, stored) };
  }

  /**
   * Fetches proofs of the first keys, or of all, and verifies them against the header that comes with them.
   * @throws IBC_PROOF_INVALID
   */
  async prove(keys: readonly string[]): Promise<Proofs> {
    const { signedHeader, values } = await this.source.prove(keys);
    if (values.length === 0 || values.length > keys.length) throw invalidResponse('it has not one proof for each key');
    const [specs, root] = [this.source.proofSpecs, signedHeader.header.appHash];
    for (const [i, { value, proof }] of values.entries()) {
      const path = [Buffer.from(COMMITMENT_PREFIX), Buffer.from(keys[i]!)] as const;
      try {
        if (value === null) verifyNonMembership(specs, root, path, proof);
        else verifyMembership(specs, root, path, value, proof);
      } catch (error) {
        this.source.failOver();
        throw error;
      }
    }
    return { signedHeader, values };
  }

  /**
   * The messages after which the client has this header.
   * @param view must be read before the header. Then the header is not older, even if another relayer updates the
   * client.
   */
  async updatesTo(view: ClientView, target: CommittedHeader): Promise<IbcMessage[]> {
    const { header } = target;
    this.requireSource(view, header.chainId);
    if (header.height > view.latest.height) return this.buildUpdates(view, view.latest, target);
    const where = `height ${view.latest.height} of ${this.source.name}`;
    if (header.height < view.latest.height)
      throw new CodedError('IBC_HEADER_UNAVAILABLE', `The client is at ${where}, but the node is at ${header.height}.`);
    if (!contradicts(view.latest, header)) return [];
    const message = `The client ${view.id} on ${this.host.name} has another header at ${where}.`;
    throw new CodedError('IBC_CLIENT_CONFLICT', message);
  }

  /** @throws IBC_LINK_INVALID */
  requireSource({ id, state }: ClientView, chainId: string): void {
    if (chainId === state.chainId) return;
    this.source.failOver();
    const followed = `The client ${id} on ${this.host.name} follows ${printable(state.chainId)}`;
    throw new CodedError(
      'IBC_LINK_INVALID',
      `${followed}, but the URL of ${this.source.name} serves ${printable(chainId)}.`,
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
      const validatorSet = await this.#findValidators(signedHeader.header.validatorsHash, height);
      const trustedValidators = await this.#trustedValidators(view, trusted, validatorSet);
      const trustedHeight = heightOf(chainId, trusted.height);
      const update = create(HeaderSchema, { signedHeader, validatorSet, trustedHeight, trustedValidators });
      try {
        trusted = { height, state: verifyUpdate(view.state, trusted.state, update, this.nextBlockTimeNs(view)) };
      } catch (error) {
        if (hasCode(error, 'IBC_HEADER_INVALID')) this.source.failOver();
        if (!hasCode(error, 'IBC_NOT_ENOUGH_TRUST')) throw error;
        pending.push(await this.#headerBetween(trusted.height, height));
        continue;
      }
      messages.push(create(MsgUpdateClientSchema, { clientId: view.id, clientMessage: pack(HeaderSchema, update) }));
      this.#lastValidators = validatorSet;
      if (pending.pop() === target) return messages;
    }
    throw new CodedError('IBC_NOT_ENOUGH_TRUST', `Bisection from height ${from.height} got only to ${trusted.height}.`);
  }

  /** Sends messages to the host in as few transactions as it takes. Returns what the last one created. */
  submit(messages: readonly IbcMessage[], onSent?: (hash: string) => void): Promise<CreatedIds> {
    return sendMessages(this.host, messages, onSent);
  }

  /** Updates the client to the source's latest header. Returns its height afterwards. */
  async update(): Promise<bigint> {
    const view = await this.loadActive();
    const newest = await this.source.latestHeader();
    await this.submit(await this.updatesTo(view, newest));
    return newest.header.height;
  }

  async #trustedValidators(view: ClientView, trusted: StoredState, current: ValidatorSet): Promise<ValidatorSet> {
    const hash = trusted.state.nextValidatorsHash;
    if (hasHash(current, hash)) return current;
    return this.#findValidators(hash, trusted.height + 1n, async () => {
      const updates = await this.host.suspectUpdates(view.id, heightOf(view.state.chainId, trusted.height));
      return updates.map(({ validatorSet }) => validatorSet);
    });
  }

  /**
   * The validators of a height. If the node has pruned it, any set with the same hash will do.
   * @param readFromHost finds the sets in the transaction that brought the client to that height
   */
  async #findValidators(
    hash: Uint8Array,
    height: bigint,
    readFromHost: () => Promise<(ValidatorSet | undefined)[]> = async () => [],
  ): Promise<ValidatorSet> {
    const served = await orNull(this.source.validators(height), ...PRUNED);
    if (served !== null) return served;
    const readOldest = async (): Promise<ValidatorSet[]> => {
      const { height: latest, earliestHeight = latest } = await this.source.head();
      return [await this.source.validators(min(earliestHeight + PRUNING_MARGIN_BLOCKS, latest))];
    };
    for (const read of [async () => [this.#lastValidators], readOldest, readFromHost]) {
      const found = (await orNull(read(), ...PRUNED))?.find((set) => hasHash(set, hash));
      if (found !== undefined) return found;
    }
    const problem = `The node of ${this.source.name} has pruned the validators of height ${height}, which ${this.id} on ${this.host.name} needs`;
    const fix = 'Add a node that has this height to fallback_urls, before the client expires';
    throw new CodedError('IBC_HEADER_UNAVAILABLE', `${problem}. ${fix}.`);
  }

  async #headerBetween(low: bigint, high: bigint): Promise<CommittedHeader> {
    const found = await this.source.headerBetween(low, high);
    if (found !== null && found.header.height > low && found.header.height < high) return found;
    throw new CodedError('IBC_HEADER_UNAVAILABLE', `${this.source.name} has no header between ${low} and ${high}.`);
  }
}

function hasHash(set: ValidatorSet | undefined, hash: Uint8Array): boolean {
  return set !== undefined && equalBytes(cometValidatorsHash(set.validators), hash);
}
