/** A worker thread that signs transfers and exits. */
import { parentPort, workerData } from 'node:worker_threads';
import { TransactionSource } from '../../cli/load/transactions.ts';
import type { SigningOrder } from './transfers.ts';

const { accounts, count } = workerData as SigningOrder;
const source = new TransactionSource(accounts);
parentPort!.postMessage(Array.from({ length: count }, () => source.next(0n)));
