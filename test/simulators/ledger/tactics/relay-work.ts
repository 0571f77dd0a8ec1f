import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { type Served, serve } from '#actors/pocket/utility/testing/relays.ts';
import { type SessionWindows, sessionWindows } from '#chain/relays/windows.ts';
import { APP, SERVICE } from '../world/cast.ts';
import type { Chain } from '../world/chain.ts';

/** A servicer's relays of one session. */
interface Work {
  readonly served: Served;
  readonly windows: SessionWindows;
  readonly proofSeed: Uint8Array;
}

/** Serves the honest application. The ledger verifies these signatures, so they are real, and made only on demand. */
export class RelayWork {
  readonly #chain: Chain;
  readonly #servicer: TestKey;
  /** By session height. */
  readonly #served = new Map<bigint, Served>();

  constructor(chain: Chain, servicer: TestKey) {
    this.#chain = chain;
    this.#servicer = servicer;
  }

  /** The work of the oldest open session whose windows are wanted. */
  find(isWanted: (windows: SessionWindows) => boolean): Work | undefined {
    const { relays, rules } = this.#chain;
    for (const session of relays.state.sessions.values()) {
      const windows = sessionWindows(session, rules.relays!.offsets);
      if (!isWanted(windows)) continue;
      const served = this.#served.getOrInsertComputed(session.height, () => this.#serve(session.height, windows.end));
      return { served, windows, proofSeed: session.proofSeed };
    }
    return undefined;
  }

  #serve(sessionHeight: bigint, lastHeight: bigint): Served {
    const { relays, height, beacon } = this.#chain;
    const seat = { application: APP.address, service: SERVICE };
    const { id, settings } = relays.session({ ...seat, height: lastHeight }, { height: height - 1n, hash: beacon });
    const parties = { servicer: this.#servicer, gateway: APP };
    return serve({ ...seat, sessionHeight, sessionId: id, target: settings.target }, parties, [1_000n]);
  }
}
