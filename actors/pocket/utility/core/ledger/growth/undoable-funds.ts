import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import type { Accounts, Funds } from '../balances.ts';
import type { UndoLog } from '../overlays/undo-log.ts';

export function undoablePools(pools: Funds, undoLog: UndoLog): Funds {
  return {
    get: (address) => pools.get(address),
    add(address, amount) {
      pools.add(address, amount);
      undoLog.record(() => pools.add(address, -amount));
    },
  };
}

/** The first payment to an address creates its account, which stays even when it is empty. */
export function undoableAccounts(accounts: Accounts, undoLog: UndoLog): Funds {
  const funds = undoablePools(accounts, undoLog);
  return {
    get: funds.get,
    add(address, amount) {
      funds.add(address, amount);
      if (amount <= 0n || accounts.exists(address)) return;
      accounts.setExists(address, true);
      undoLog.record(
        () => accounts.setExists(address, false),
        () => ENTRY_BYTES,
      );
    },
  };
}
