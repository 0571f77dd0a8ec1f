import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { ProofRequest } from '#actors/pocket/persistence/protocol.ts';
import { testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { NETWORK, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { decodeQc, encodeQc, voteSignBytes } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction, transactionHash } from '#chain/transactions/transaction.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { checkAndRollBack, RealLedger } from '#test/support/real-ledger.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { announceCommit, healthyPeers, startNode } from './node.ts';

const KEYS = Array.from({ length: 16 }, (_, n) => testKey(n));

/** The API in front of a real ledger, which writes a snapshot every six blocks. Each submission gets its own block. */
export async function startLedgerApi(genesis: string) {
  const databases = await testDatabases();
  const running = new Set<RealLedger>();
  const snapshots = temporaryDirectory();
  const startLedger = async (schema: string, ofGenesis = genesis): Promise<RealLedger> => {
    const options = { schema, genesis: ofGenesis, snapshots: join(snapshots, schema), interval: 6 };
    const started = await RealLedger.start(await databases.clone(schema), options);
    running.add(started);
    return started;
  };
  const stopLedger = async (one: RealLedger): Promise<void> => {
    running.delete(one);
    await one.stop();
  };
  let ledger = await startLedger('potoroo');

  const peers = healthyPeers();
  for (const name of [
    'session',
    'fishermanSessions',
    'checkpoint',
    'checkpointSet',
    'proveIbc',
    'topBalances',
  ] as const)
    Object.assign(peers.persistence, { [name]: (body: never) => ledger.persistence.ask[name](body) });
  peers.persistence.prove = async (body) => {
    const parts = await ledger.persistence.ask.prove(body as ProofRequest);
    return { ...parts, commitQc: withSignatures(parts.commitQc) };
  };
  Object.assign(peers.utility, { dryRun: (body: { signBytes: Uint8Array }) => ledger.dryRun(body.signBytes) });
  peers.utility.submit = async (body) => {
    const transactions = submitted(body);
    await ledger.advance(transactions);
    announceCommit(node, ledger.persistence.lastEvent());
    return submitReply(transactions.map((bytes) => ({ code: 0, hash: toHex(transactionHash(bytes)), message: '' })));
  };
  const node = await startNode(peers, {}, databases.url, '', NETWORK);

  return {
    node,
    databaseUrl: databases.url,
    /** The database of a further ledger. */
    databaseUrlOf: databases.urlOf,
    startLedger,
    stopLedger,
    /** The chain that the API reads. */
    get ledger() {
      return ledger;
    },
    /** Restarts that chain, and rolls blocks back while it is stopped. @param first runs before the rollback */
    async restart(rollBackBlocks = 0n, first?: () => Promise<void>) {
      await stopLedger(ledger);
      await first?.();
      if (rollBackBlocks > 0n) await checkAndRollBack(databases.url, 'potoroo', genesis, rollBackBlocks);
      ledger = await startLedger('potoroo');
      await node.behaviour.rebound?.('persistence');
    },
    /** The body of a successful response from `/v1/path`. */
    async post(path: string, body: object) {
      const answer = await node.post(`/v1/${path}`, body);
      assert.equal(answer.status, 200, `${path}: ${answer.text}`);
      return answer.body;
    },
    async stop() {
      await node.behaviour.stop();
      for (const one of running) await stopLedger(one);
      await databases.stop();
    },
  };
}

/** The test ledger commits its blocks without real signatures. Its validators have the first test keys. */
function withSignatures(commitQc: Uint8Array): Uint8Array {
  if (commitQc.length === 0) return commitQc;
  const { signatures, ...vote } = decodeQc(commitQc);
  const signed = voteSignBytes({ ...vote, networkId: NETWORK });
  for (const one of signatures) one.signature = sign(KEYS.find(({ hex }) => hex === toHex(one.address))!.seed, signed);
  return encodeQc({ ...vote, signatures });
}

export function signedBy({ seed }: TestKey, message: Message, height: number, nonce = '1', memo?: string): Uint8Array {
  return signTransaction({ message, nonce, memo, networkId: NETWORK, validUntilHeight: BigInt(height) }, seed).bytes;
}

export async function tipHashOf({ persistence }: RealLedger): Promise<string> {
  return toHex((await persistence.ask.tip({})).blockHash);
}
