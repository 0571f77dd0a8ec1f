// An extension that posts each deposit to a URL, in order and at least once. See docs/develop/extensions.md.
// Its config: { "url": "https://…", "addresses": ["…"] }, and optionally "token" and "from".
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * `transfer` includes payments in a batch and by a group. A reward or a refund also raises a balance, but nobody has
 * deposited it. A failed transaction changes no balance, apart from its fee.
 */
const DEPOSIT_REASONS = ['transfer', 'dao_payment', 'ibc_receive'];
const TIMEOUT_MS = 10_000;
const RETRY_DELAYS_MS = [250, 1_000, 4_000, 16_000];
/** More than all tries of one delivery. */
const HANDLER_TIMEOUT_MS = 120_000;

export default {
  async start({ config, client, follow, log }) {
    checkConfig(config);
    const wallets = new Set();
    for (const address of config.addresses) wallets.add(await client.resolveAddress(address));
    let network;

    const filter = { events: ['balance_change'], address: [...wallets], from: config.from };
    follow({ ...filter, handlerTimeoutMs: HANDLER_TIMEOUT_MS }, async (change) => {
      if (change.amount <= 0n || !DEPOSIT_REASONS.includes(change.reason) || wallets.has(change.counterparty)) return;
      network ??= await client.networkId();
      await deliver(toDeposit(network, change), config, log);
    });
  },
};

function checkConfig({ url, addresses, token = '', from: _, ...unknown }) {
  // The messages quote no value, because it may be a secret.
  if (!URL.canParse(url) || !/^https?:\/\/[^/@]+(\/|$)/.test(url)) {
    throw new Error('config.url must be an http:// or https:// URL without a login.');
  }
  if (!Array.isArray(addresses) || addresses.length === 0) throw new Error('config.addresses must list an address.');
  if (!/^[!-~]*$/.test(token)) throw new Error('config.token must be ASCII text without spaces.');
  const [key] = Object.keys(unknown);
  if (key !== undefined) throw new Error(`config.${key} is unknown. Use url, addresses, token and from.`);
}

function toDeposit(network, { cursor, height, address, amount, reason, counterparty, foreignAddress, memo, hash }) {
  return {
    // A cursor is the same on every node. A hash would not do, because one transaction can pay an address twice.
    id: `${network}:${cursor}`,
    height: Number(height),
    address,
    amount: String(amount),
    reason,
    payer: foreignAddress ?? counterparty,
    memo,
    hash,
  };
}

/** If every try fails, the extension crashes, which operators see. Its next incarnation begins with this deposit. */
async function deliver(deposit, config, log) {
  for (let tries = 0; ; tries++) {
    try {
      await post(deposit, config);
      log.info({ id: deposit.id, amount: deposit.amount }, 'deposit delivered');
      return;
    } catch (error) {
      const reason = error.cause?.code ?? error.cause?.message ?? error.message;
      if (tries === RETRY_DELAYS_MS.length) throw new Error(`Could not deliver deposit ${deposit.id}: ${reason}`);
      log.warn({ id: deposit.id, reason }, 'could not deliver a deposit; retrying');
      await sleep(RETRY_DELAYS_MS[tries]);
    }
  }
}

async function post(deposit, { url, token }) {
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      'idempotency-key': deposit.id,
      ...(token && { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify(deposit),
    // A redirect to a login page must not count as a delivery.
    redirect: 'manual',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  await response.body?.cancel();
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
}
