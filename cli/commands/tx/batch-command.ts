import { toHex } from '#chain/encoding/hex.ts';
import { groupOf } from '#chain/transactions/message-kinds.ts';
import { MAX_BATCH_MESSAGES } from '#chain/transactions/rows/batch.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { batch } from '#sdk/client/transactions/messages.ts';
import { signerAddress } from '#sdk/client/transactions/sign.ts';
import { invalidFile } from '#sdk/client/transactions/transaction-file.ts';
import { type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { confirmSigning, note, usageError } from '../../terminal/terminal.ts';
import { NONCE_MARK } from '../account/send-many/plan.ts';
import { describeMessage } from './describe.ts';
import { readParts } from './read-file.ts';

interface Flags extends SubmitFlags {
  key?: string;
  yes: boolean;
}

export function batchCommand(): Command {
  return withSubmit(new Command('batch'))
    .description('Send the messages of several unsigned transactions as one. They run in order, all or none')
    .argument('<files...>', `2 to ${MAX_BATCH_MESSAGES} files of one signer, written by --generate-only`)
    .option('--key <key>', "key name, address, or path of a key file (default: the key of the files' signer)")
    .option('--yes', 'do not ask for confirmation', false)
    .notes(`Files that were generated with --group become one proposal to that group.
If every file has a maximum fee, their sum is the default of --max-fee.`)
    .examples(
      'potoroo tx batch transfer.json delegation.json --wait',
      'potoroo tx batch transfer.json delegation.json --generate-only > unsigned.json',
    )
    .action(submitBatch);
}

function submitBatch(files: string[], flags: Flags): Promise<void> {
  if (files.length < 2 || files.length > MAX_BATCH_MESSAGES)
    throw usageError(`a batch takes 2 to ${MAX_BATCH_MESSAGES} files, not ${files.length}`);
  const parts = readParts(files, flags.networkId);
  const ofRun = files[parts.findIndex(({ nonce }) => nonce.startsWith(NONCE_MARK))];
  if (ofRun !== undefined)
    throw invalidFile(`${ofRun} is from \`account send-many\`, which would pay its rows again. Sign it as it is`);
  const first = parts[0]!;
  const defaults = {
    networkId: first.networkId,
    group: first.message.type === 'utility.MessageGroupPropose' ? toHex(groupOf(first.message)) : undefined,
    maxFee: parts.every(({ maxFee }) => maxFee) ? parts.reduce((sum, { maxFee }) => sum + maxFee!, 0n) : undefined,
  };
  const inner = parts.map(withoutProposal);
  return submitMessage(flags.key ?? signerAddress(first), { ...defaults, ...flags }, ({ address: signer }) => {
    const foreign = files[inner.findIndex((part) => signerAddress(part) !== signer)];
    if (foreign !== undefined) throw invalidFile(`${foreign} is not a message of ${signer}. A batch has one signer`);
    const message = batch({ signer, messages: inner.map((part) => part.message) });
    note(describeMessage(message));
    const confirm = () => confirmSigning('Sign this batch?', flags);
    return { message, shown: { signer, messages: files.length }, isFromFile: true, confirm };
  });
}

function withoutProposal(part: UnsignedTransaction): UnsignedTransaction {
  return part.message.type === 'utility.MessageGroupPropose' ? { ...part, message: part.message.message } : part;
}
