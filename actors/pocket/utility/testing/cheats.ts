import type { TestKey } from './fixtures.ts';
import { type Served, serve } from './relays.ts';

type SessionKey = Parameters<typeof serve>[0];

/** The compute units that each cheat claims. */
export const FALSE_UNITS = 500_000n;

/** Ways for a servicer to claim relays that it did not serve, even with the application's help. */
export const CHEATS: Readonly<Record<string, (claimId: SessionKey, servicer: TestKey, gateway: TestKey) => Served>> = {
  'asks for its relays itself': (claimId, servicer) => serve(claimId, { servicer, gateway: servicer }, [FALSE_UNITS]),
  'counts more units than were asked for': (claimId, servicer, gateway) =>
    serve(claimId, { servicer, gateway }, [1n], [FALSE_UNITS]),
  'has relays of another session': (claimId, servicer, gateway) =>
    serve({ ...claimId, sessionId: new Uint8Array(32) }, { servicer, gateway }, [FALSE_UNITS]),
  'has weights whose sum runs over': (claimId, servicer, gateway) =>
    serve(claimId, { servicer, gateway }, [1n, 2n, 3n], [2n ** 63n, 2n ** 63n, FALSE_UNITS]),
  // It is caught with a probability equal to the false share of the claim.
  'adds many relays to a true one': (claimId, servicer, gateway) =>
    serve(claimId, { servicer, gateway }, [1n, 1n], [FALSE_UNITS - 1n, 1n]),
};
