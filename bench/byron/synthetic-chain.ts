import { type Genesis, readGenesis } from '#actors/byron/chain/genesis.ts';
import { digest } from '#actors/byron/chain/hashes.ts';
import { makeBlock, makeBoundaryBlock } from '#actors/byron/chain/make-block.ts';
import { type GenesisDelegation, makeCertificate, makeGenesis } from '#actors/byron/chain/make-genesis.ts';
import { addressOfKey, makeTransaction } from '#actors/byron/chain/make-transaction.ts';
import { type Account, accountOf } from '#local-network/byron/accounts.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';

/** A network with the same k and the same numbers of delegates and accounts as mainnet. */
const MAGIC = 42;
const K = 2_160;
const MAKERS = 7;
export const ACCOUNTS = 14_505;
const BALANCE = 1_000_000_000n;
const AMOUNT = 1_000_000n;
const FEE = 200_000n;

/** A genesis file, and the stored blocks of a network. */
export interface ChainFiles {
  readonly genesis: string;
  readonly blocks: Uint8Array;
}

/**
 * Builds a chain of `count` main blocks after the boundary block.
 * @param payments transfers per block. Each account pays once, so the total must not exceed the number of accounts
 */
export function makeChain(count: number, payments: number): ChainFiles {
  const accounts = Array.from({ length: ACCOUNTS }, (_, i) => account(i));
  const makers = Array.from({ length: MAKERS }, (_, i): [GenesisDelegation, Account] => {
    const [issuer, delegate] = [account(ACCOUNTS + 2 * i), account(ACCOUNTS + 2 * i + 1)];
    return [
      { genesisKey: issuer.key, delegate: delegate.key, sign: (message) => sign(issuer.seed, message) },
      delegate,
    ];
  });
  const text = makeGenesis({
    magic: MAGIC,
    k: K,
    startTimeSeconds: 1_500_000_000,
    slotDurationMs: 20_000,
    redeemable: [],
    makers: makers.map(([maker]) => maker),
    balances: accounts.map(({ key }) => ({ address: addressOfKey(key, MAGIC), lovelace: BALANCE })),
  });
  const genesis: Genesis = readGenesis(text);
  const certificates = makers.map(([maker]) => makeCertificate(maker, 0n, MAGIC));
  let last = makeBoundaryBlock(MAGIC, genesis.hash, 0n, 0n);
  const blocks = [last.bytes];
  for (let i = 0; i < count; i++) {
    const [maker, delegate] = makers[i % MAKERS] as [GenesisDelegation, Account];
    const parts = {
      magic: MAGIC,
      slots: BigInt(10 * K),
      previous: last.hash,
      slot: BigInt(i),
      number: BigInt(i + 1),
      genesisKey: maker.genesisKey,
      delegationCertificate: certificates[i % MAKERS] as Uint8Array,
      version: [0, 0, 0] as const,
      application: { name: 'bench', version: 1 },
      certificates: [],
      proposal: undefined,
      votes: [],
      transactions: accounts.slice(i * payments, (i + 1) * payments).map(payment),
    };
    last = makeBlock(parts, (message) => sign(delegate.seed, message));
    blocks.push(last.bytes);
  }
  return { genesis: text, blocks: Buffer.concat(blocks) };
}

function account(number: number): Account {
  const seed = new Uint8Array(32);
  new DataView(seed.buffer).setUint32(0, number);
  return accountOf(seed, new Uint8Array(32));
}

/** Spends the account's genesis balance. */
function payment({ key, seed }: Account) {
  const address = addressOfKey(key, MAGIC);
  const change = { address, lovelace: BALANCE - AMOUNT - FEE };
  const spender = { key, sign: (message: Uint8Array) => sign(seed, message) };
  const inputs = [{ transaction: digest(address), index: 0 }];
  return makeTransaction({ inputs, outputs: [{ address, lovelace: AMOUNT }, change], spenders: [spender] }, MAGIC);
}
