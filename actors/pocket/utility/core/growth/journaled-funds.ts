import { ENTRY_BYTES } from '../../../chain/state/state-size.ts';
import type { Accounts, Funds } from '../balances.ts';
import type { WriteJournal } from '../overlays/write-journal.ts';

export function journaledPools(pools: Funds, journal: WriteJournal): Funds {
  return {
    get: (address) => pools.get(address),
    add(address, amount) {
      pools.add(address, amount);
      journal.record(() => pools.add(address, -amount));
    },
  };
}

/** The first payment to an address creates its account, which stays even when it is empty. */
export function journaledAccounts(accounts: Accounts, journal: WriteJournal): Funds {
  const funds = journaledPools(accounts, journal);
  return {
    get: funds.get,
    add(address, amount) {
      funds.add(address, amount);
      if (amount <= 0n || accounts.exists(address)) return;
      accounts.setExists(address, true);
      journal.record(
        () => accounts.setExists(address, false),
        () => ENTRY_BYTES,
      );
    },
  };
}
