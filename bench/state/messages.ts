/** What one message costs a node, in the pure ledger, beside its fee. */

import type { Message } from '../../actors/pocket/chain/transactions/messages.ts';
import { signedBytes } from '../../actors/pocket/chain/transactions/transaction.ts';
import { prepareTransaction } from '../../actors/pocket/utility/core/prepared-transaction.ts';
import { feeOf } from '../../actors/pocket/utility/core/rules.ts';
import { editOf } from '../../actors/pocket/utility/testing/chain.ts';
import { testKey } from '../../actors/pocket/utility/testing/fixtures.ts';
import {
  createClientOf,
  Endpoint,
  withChannel,
  withClients,
  withConnection,
} from '../../actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, ibcOf } from '../../actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { applyBlock } from '../../actors/pocket/utility/testing/ledger.ts';
import { claimOf } from '../../actors/pocket/utility/testing/relays.ts';
import { ServiceChain } from '../../actors/pocket/utility/testing/service-chain.ts';
import { APP, SERVICERS, STAKE, serviceOf } from '../../actors/pocket/utility/testing/service-network.ts';
import { verifyAll } from '../../wasm/ed25519/ed25519.ts';
import { ownCpuUs } from '../support/processes.ts';
import { table, whole } from '../support/table.ts';

/** The CPU time of one sample. */
const SAMPLE_US = 30_000;
const SAMPLES = 8;
const HEADER_VALIDATORS = 100;

export interface MessageCost {
  readonly message: string;
  readonly fee: number;
  readonly bytes: number;
  readonly state_bytes: number;
  readonly cpu_us: number;
}

function cpuUs(work: () => unknown): number {
  const sample = (): number => {
    const before = ownCpuUs();
    for (let runs = 1; ; runs++) {
      work();
      const usedUs = ownCpuUs() - before;
      if (usedUs >= SAMPLE_US) return usedUs / runs;
    }
  };
  // The process's time includes the compiler's threads, so the fastest sample is the closest.
  return Math.min(...Array.from({ length: SAMPLES }, sample));
}

/** Commits the message. Its CPU time is that of decoding, verifying and executing its block, less an empty block's. */
function measure(name: string, chain: ServiceChain | IbcChain, message: Message): MessageCost {
  const signed = chain.signed(message);
  const { publicKey, signature } = signed.transaction;
  const [{ rules }, { view, block }] = [chain, chain.execute({ transactions: [signed] })];
  const full = cpuUs(() => {
    verifyAll([{ publicKey, signature, message: signedBytes(signed.transaction) }]);
    applyBlock(view, { ...block, transactions: [prepareTransaction(signed.bytes)] }, rules);
  });
  const cpu_us = Math.round(full - cpuUs(() => applyBlock(view, { ...block, transactions: [] }, rules)));
  const [fee, before] = [Number(feeOf(rules, signed)), chain.stateBytes];
  chain.next({ transactions: [signed] });
  return { message: name, fee, bytes: signed.bytes.length, state_bytes: chain.stateBytes - before, cpu_us };
}

function* relayCosts(): Generator<MessageCost> {
  const chain = new ServiceChain({}, { protocol_version: 4 });
  const [servicer, signer] = [SERVICERS[0], APP.address];
  const served = chain.served(servicer, Array<bigint>(100).fill(1n));
  const send = { type: 'utility.MessageSend', from: signer, to: testKey(1).address, amount: 1n } as const;
  // Warms up the code that all messages share.
  measure('', chain, send);
  yield measure('transfer to a new account', chain, { ...send, to: testKey(20).address });
  yield measure('edit a stake', chain, { ...editOf(APP, STAKE), actorType: 1, chains: ['0001'] } as Message);
  yield measure('delegate', chain, { type: 'utility.MessageDelegate', application: signer, gateway: signer, signer });
  const methods = Array.from({ length: 64 }, (_, n) => ({ name: `method_${100 + n}`.padEnd(60, 'x'), units: 1n }));
  yield measure('add a service with 64 prices', chain, serviceOf('mine', APP, { methods }));
  const change = { type: 'utility.MessageChangeParameter', name: 'x', value: 'x'.repeat(4_000), signer } as const;
  yield measure('padded governance message that fails', chain, change);
  const policy = { members: [signer], threshold: 1, delayBlocks: 0n, votingBlocks: 10n };
  yield measure('create a group', chain, { type: 'utility.MessageGroupCreate', policy, salt: 0, signer });
  yield measure('claim', chain.to(10n), claimOf(served, servicer));
  yield measure('proof', chain.to(16n), served.prove(chain.proofSeed(0n), servicer));
}

function* ibcCosts(): Generator<MessageCost> {
  const [a, b] = withChannel(withConnection(withClients(new IbcChain(ibcGenesis('a-1', { protocol_version: 4 })))));
  const { chain } = a;
  const incoming = b.send({ receiver: BOB.hex });
  a.sync();
  yield measure('IBC transfer', chain, a.transferOf({ from: ALICE.address }));
  const escaped = { receiver: '\x01'.repeat(2_048), memo: '\x01'.repeat(8_192) };
  yield measure('IBC transfer with the largest packet', chain, a.transferOf(escaped));
  yield measure('receive a packet', chain, ibcOf([a.receive(incoming)]));
  yield measure('create a client', chain, ibcOf([createClientOf(a.seen)]));
  b.chain.signers = Array.from({ length: HEADER_VALIDATORS }, (_, n) => testKey(20 + n));
  const follower = Object.assign(new Endpoint(chain), { other: b });
  chain.clock.nowMs = chain.timestamp_ms;
  follower.createClient();
  const update = follower.update();
  yield measure(`update a client, ${HEADER_VALIDATORS} signatures`, chain, ibcOf([update]));
}

export function measureMessages(): MessageCost[] {
  return [...relayCosts(), ...ibcCosts()];
}

export function messageTable(costs: readonly MessageCost[]): string {
  return table(
    [
      'message',
      'fee, uPOKT',
      'CPU time, µs',
      'bytes in the block',
      'bytes of state',
      'uPOKT per µs',
      'uPOKT per block byte',
    ],
    costs.map(({ message, fee, bytes, state_bytes, cpu_us }) => [
      message,
      ...[fee, cpu_us, bytes, state_bytes, fee / cpu_us, fee / bytes].map(whole),
    ]),
  );
}
