import { createHash, hash } from 'node:crypto';
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { toHex } from '#chain/encoding/hex.ts';
import { SHARES_PER_UPOKT } from '#chain/state/delegation/shares.ts';
import { POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import { genesisStatePath } from '#config/home-layout.ts';

const BALANCE_UPOKT = 1_000_000;
const DELEGATION_UPOKT = 1_000_000n;
const LINES_PER_WRITE = 50_000;

export interface StateSize {
  readonly accounts: number;
  /** They are the first holders, and all delegate to the first validator. */
  readonly delegators: number;
}

interface GenesisFile {
  readonly validators: { address: string; profile?: object; delegated_tokens?: string }[];
  readonly pools: { address: string; amount: string }[];
}

/** In hex. Nobody has its key. */
export function holderAddress(index: number): string {
  return hash('sha1', `holder ${index}`);
}

/**
 * Adds token holders to a genesis file, in a state file beside it. Equal files stay equal.
 * @param isSorted orders the lines by address, as an export does
 */
export function enlargeGenesis(file: string, { accounts, delegators }: StateSize, isSorted = false): void {
  const genesis = JSON.parse(readFileSync(file, 'utf8')) as GenesisFile;
  if (delegators > 0) addDelegatedTokens(genesis, BigInt(delegators) * DELEGATION_UPOKT);
  const path = genesisStatePath(file);
  const digest = createHash('sha256');
  const append = (list: string, count: number, entry: (index: number) => object): void => {
    const lines = Array.from({ length: count }, (_, index) => JSON.stringify([list, entry(index)]));
    // The address is the first field of an entry.
    if (isSorted) lines.sort();
    for (let first = 0; first < count; first += LINES_PER_WRITE) {
      const text = `${lines.slice(first, first + LINES_PER_WRITE).join('\n')}\n`;
      digest.update(text);
      appendFileSync(path, text);
    }
  };
  const [validator, shares] = [genesis.validators[0]!.address, String(DELEGATION_UPOKT * SHARES_PER_UPOKT)];
  writeFileSync(path, '');
  append('accounts', accounts, (index) => ({ address: holderAddress(index), amount: String(BALANCE_UPOKT + index) }));
  append('delegations', delegators, (index) => ({ delegator: holderAddress(index), validator, shares }));
  const state_file = { sha256: digest.digest('hex'), bytes: statSync(path).size };
  writeFileSync(file, JSON.stringify({ ...genesis, state_file }));
}

function addDelegatedTokens({ validators, pools }: GenesisFile, tokens: bigint): void {
  const validator = validators[0]!;
  validator.profile ??= { name: 'large', commission: 1_000 };
  validator.delegated_tokens = String(BigInt(validator.delegated_tokens ?? 0) + tokens);
  const pool = pools.find(({ address }) => address === toHex(POOL_VALIDATOR_STAKE))!;
  pool.amount = String(BigInt(pool.amount) + tokens);
}
