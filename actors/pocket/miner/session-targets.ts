import { OPEN_SESSION } from '#actors/pocket/relay/chain/session-api.ts';
import type { Earning } from '#actors/pocket/relay/earnings/earnings.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { BASE_TARGET, decodeTarget, relayProbability } from '#chain/pricing/relay-mining.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import type { SessionWindows } from '#chain/relays/windows.ts';
import { orNull } from '#runtime/errors.ts';
import type { ChainApi } from './io/chain-api.ts';
import type { PendingClaim } from './relay-log-store.ts';

/**
 * Finds the difficulty targets of sessions, at one height. A target is saved with its session's earnings, because the
 * node forgets a session once it is settled.
 */
export class SessionTargets {
  readonly #api: ChainApi;
  readonly #height: bigint;
  /** All applications of a service share its target. By service and session height. */
  readonly #found = new Map<string, Uint8Array | null>();

  constructor(api: ChainApi, height: bigint) {
    this.#api = api;
    this.#height = height;
  }

  /** Adds the target to a session's earnings, unless they have it. @throws the errors of NodeApi */
  async resolve(work: PendingClaim, rules: RelayRules, { lastSettlement }: SessionWindows): Promise<void> {
    if (work.earning.target !== undefined) return;
    const target = hasRule(rules.version, 'relayMining') ? await this.#fetch(work, lastSettlement) : null;
    const probability = target === null ? 1 : relayProbability(decodeTarget(target));
    work.earning = { ...work.earning, target: target === null ? '' : toHex(target), probability };
  }

  async #fetch({ id }: PendingClaim, lastSettlement: bigint): Promise<Uint8Array | null> {
    const key = `${id.service} ${id.sessionHeight}`;
    const known = this.#found.get(key);
    if (known !== undefined) return known;
    // A wrong target would give a proof that fails. Once every claim is settled, the node forgets the session.
    const target = await (this.#height < lastSettlement
      ? this.#api.target(id, OPEN_SESSION)
      : orNull(this.#api.target(id), 'SESSION_UNKNOWN'));
    this.#found.set(key, target);
    return target;
  }
}

/** The target of a resolved session, as a number. */
export function targetOf({ target }: Earning): bigint {
  return target ? decodeTarget(fromHex(target)) : BASE_TARGET;
}
