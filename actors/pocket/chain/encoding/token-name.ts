/** The name of a network's own token: `token` in the genesis file. Programs identify it as `upokt` on every network. */

export const DEFAULT_TOKEN = 'POKT';
/** One letter case, so that two names never share a denomination in packets. */
export const TOKEN_NAME = /^[A-Z]{3,8}$/;
export const TOKEN_NAME_FIX = 'expected 3 to 8 upper-case letters';
