import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { signKeyProof } from '#chain/transactions/key-proof.ts';
import type { MessageStake } from '#chain/transactions/messages.ts';
import { NETWORK, type TestKey } from '../fixtures.ts';
import { isActive, type PlainActor, type PlainState, windowsOf } from './plain-state.ts';

/** The vote weight and the validator allow list in the plain model. */
export class PlainVoting {
  readonly #state: PlainState;
  /** The hex addresses of the validators that signed the parent, and of those that decide this block. */
  #signers: string[] | null = null;
  #deciders: string[] | null = null;

  constructor(state: PlainState) {
    this.#state = state;
  }

  /** @param absent did not sign the parent @returns the validators of the parent's set that are still active */
  begin(absent: readonly string[]): PlainActor[] {
    const voters = this.#active.filter(({ key }) => this.#deciders?.includes(key.hex));
    this.#signers = this.#deciders?.filter((hex) => !absent.includes(hex)) ?? null;
    this.#deciders = this.#active.map(({ key }) => key.hex);
    return voters;
  }

  permits(type: number, hex: string): boolean {
    return type !== ACTOR_VALIDATOR || lists(this.#state.inForce.get('in_force.validator_allow_list'), hex);
  }

  /** Ed25519 is deterministic, so the model signs again where the ledger verifies. */
  hasConsent({ actorType, signer, output, keyProof }: MessageStake, key: TestKey): boolean {
    const { isVersion5, params, height } = this.#state;
    if (!isVersion5 || actorType !== ACTOR_VALIDATOR || !params.get('in_force.validator_allow_list')) return true;
    if ([key.hex, params.get('validator_allow_list_owner')].includes(toHex(signer))) return true;
    if (keyProof === undefined || keyProof.height < height) return false;
    const { signature } = signKeyProof(key.seed, { networkId: NETWORK, output, height: keyProof.height });
    return toHex(signature) === toHex(keyProof.signature);
  }

  keepsQuorum(params: ReadonlyMap<string, string>): boolean {
    let [all, signing] = [0n, 0n];
    for (const { key, stake } of this.#active) {
      if (!lists(params.get('validator_allow_list'), key.hex)) continue;
      const power = params.get('vote_weight') === 'stake' ? stake : 1n;
      all += power;
      if (this.#signers?.includes(key.hex) ?? true) signing += power;
    }
    return 3n * signing > 2n * all;
  }

  end(): void {
    const { params, sessions, height } = this.#state;
    const isLast = height + 1n === windowsOf(sessions.at(-1)!).next;
    if (!params.has('vote_weight') || !isLast || !this.keepsQuorum(params)) return;
    for (const name of ['vote_weight', 'validator_allow_list']) params.set(`in_force.${name}`, params.get(name)!);
    for (const actor of this.#active)
      if (!lists(params.get('validator_allow_list'), actor.key.hex)) actor.paused = height;
  }

  get #active(): PlainActor[] {
    return [...this.#state.actors.values()].filter((one) => one.type === ACTOR_VALIDATOR && isActive(one));
  }
}

function lists(allowList: string | undefined, hex: string): boolean {
  return !allowList || allowList.includes(hex);
}
