import { signal } from '@preact/signals';
import { HEX_ADDRESS } from '#chain/encoding/address-text.ts';

/** What the browser remembers of a wallet, so that a reload keeps it connected. All of it is public. */
export interface Remembered {
  /** The name of the connected wallet, and its account. Both are empty after a disconnection. */
  readonly wallet: string;
  readonly address: string;
  /** The addresses whose keys have passed the test signature, newest first. */
  readonly tested: readonly string[];
}

const KEY = 'potoroo wallet';
const MAX_TESTED = 20;
const NOTHING: Remembered = { wallet: '', address: '', tested: [] };

/** The connected account in hex. Invariant: it has passed the test signature, in this visit or an earlier one. */
export const walletAddress = signal<string | null>(readRemembered().address || null);

export function readRemembered(): Remembered {
  try {
    const { wallet, address, tested } = JSON.parse(localStorage.getItem(KEY)!) as Remembered;
    const valid = tested.filter((one) => HEX_ADDRESS.test(one));
    return valid.includes(address) ? { wallet, address, tested: valid } : { ...NOTHING, tested: valid };
  } catch {
    return NOTHING;
  }
}

/** @param connected an account that has passed the test signature, or null after a disconnection */
export function rememberConnection(connected: Omit<Remembered, 'tested'> | null): void {
  const { tested: earlier } = readRemembered();
  const tested = connected === null ? earlier : [...new Set([connected.address, ...earlier])].slice(0, MAX_TESTED);
  walletAddress.value = connected?.address ?? null;
  try {
    localStorage.setItem(KEY, JSON.stringify({ ...NOTHING, ...connected, tested }));
  } catch {
    // The connection then lasts until the next reload.
  }
}
