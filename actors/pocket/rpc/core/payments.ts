import type { Cost } from '#api/routes/transactions/cost.ts';
import type { Payment } from '#api/routes/transactions/payments.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { NATIVE_DENOM } from '#chain/ibc/packet.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { Charges } from '#chain/transactions/charges.ts';
import { amountOf, messagesRunBy, paidRecipientOf, signerOf } from '#chain/transactions/message-codecs.ts';
import { isMemberMessage } from '#chain/transactions/message-kinds.ts';
import { type Message, voucherOf } from '#chain/transactions/messages.ts';

interface Receipt {
  readonly code: number;
  readonly created?: readonly string[];
}

/** Whether a committed message has run what it carries. A member's also succeeds if it only stores an approval. */
export function hasRun(message: Message, { code, created = [] }: Receipt): boolean {
  return code === 0 && (!isMemberMessage(message) || created.some((id) => id.startsWith('execution-')));
}

/** Who a committed transaction has paid. The payees come from its receipt, as the histories of accounts do. */
export function renderPayments(
  message: Message,
  { code, created = [] }: Receipt,
): { payments?: Payment[]; payees?: string[] } {
  if (!hasRun(message, { code, created })) return {};
  const payments = messagesRunBy(message).flatMap((one) => paymentOf(one) ?? []);
  const payees = created.flatMap((id) => /^payee-(.+)/.exec(id)?.[1] ?? []);
  return { ...(payments.length > 0 && { payments }), ...(payees.length > 0 && { payees }) };
}

export function renderCost({ fee, stateGrowth, serviceFee }: Charges): Cost {
  const total = fee + stateGrowth + serviceFee;
  return { total: `${total}`, fee: `${fee}`, state_growth: `${stateGrowth}`, service_fee: `${serviceFee}` };
}

function paymentOf(message: Message): Payment | null {
  const [to, amount] = [paidRecipientOf(message), amountOf(message)];
  if (to === null || amount === null) return null;
  const from = message.type === 'utility.MessageDaoTreasury' ? POOL_DAO : signerOf(message)!;
  return { from: toHex(from), to: toHex(to), amount: String(amount), denom: voucherOf(message)?.denom ?? NATIVE_DENOM };
}
