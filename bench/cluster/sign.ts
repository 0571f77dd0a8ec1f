/** A worker thread that fills its share of a workload's shared memory and exits. */
import { workerData } from 'node:worker_threads';
import { addressOf } from '../../actors/pocket/chain/encoding/address.ts';
import { publicKeyOf } from '../../wasm/ed25519/ed25519.ts';
import { type SigningTask, seedOf, Workload } from './workload.ts';

const { task, memory, accounts, thread, threads } = workerData as SigningTask;
const workload = new Workload(memory, accounts);
for (let account = thread; account < accounts; account += threads) {
  if (task === 'addresses') workload.address(account).set(addressOf(publicKeyOf(seedOf(account))));
  // All transfers of a sender in a row, because importing a key costs as much as ten signatures.
  else for (let index = account; index < workload.count; index += accounts) workload.sign(index);
}
