import { create, toBinary } from '@bufbuild/protobuf';
import * as z from 'zod';
import { printable } from '#api/client/node-error.ts';
import * as sdk from '#chain/gen/cosmos/sdk_pb.ts';
import { ConnectionEndSchema } from '#chain/gen/ibc/connection_pb.ts';
import { packIbcMessage } from '#chain/ibc/messages.ts';
import { CONNECTION_VERSION } from '#chain/ibc/values.ts';
import { orNull, toErrorRecord } from '#runtime/errors.ts';
import { ED25519_KEY, type NodeStatus } from '../core/cosmos/comet-json.ts';
import { formatGasPrice, parseGasPrice, parseGasPrices } from '../core/cosmos/gas-price.ts';
import { classifyRefusal } from '../core/cosmos/refusals.ts';
import { replyMessage } from '../core/handshake.ts';
import type { CosmosChain } from '../io/cosmos-chain.ts';
import { LightClient } from '../light-client.ts';
import { type CheckResult, type Checks, checkFunds, checkHead, type Purpose } from './finding.ts';

/** With less history, a pause of the relayer for a few minutes can lose the validators that a client trusts. */
const SHORT_HISTORY_BLOCKS = 1_000n;
/** The Cosmos SDK's answer to a query of a module that it lacks. */
const MISSING = 'IBC_ENDPOINT_ERROR';
/** HTTP statuses. */
const BLOCKED = [401, 403, 404, 405];

/** Everything that the relayer depends on in one Cosmos node. None of it costs a fee. */
export function cosmosChecks(chain: CosmosChain, purpose: Purpose): Checks {
  let status: NodeStatus;
  return {
    async node() {
      status = await chain.rpc.status();
      // The application answers queries from its first block on, and proves from its second.
      return checkHead(status, status.isCatchingUp || status.height < 3n);
    },
    version: async () => checkVersion(status.version),
    index: () => checkIndex(chain),
    history: async () => checkHistory(status),
    modules: () => checkModules(chain),
    proofs: () => checkProofs(chain),
    validators: () => checkValidators(chain),
    'gas price': () => checkGasPrice(chain),
    account: () => checkAccount(chain, purpose),
    balance: async () => checkFunds(await chain.funds(), purpose),
  };
}

function checkVersion(version: string): CheckResult {
  const [, major, minor] = /^v?(\d+)\.(\d+)/.exec(version) ?? [];
  if (major === undefined) return ['warning', 'The node hides its version. It must be CometBFT 0.37 or later.'];
  if (Number(major) > 0 || Number(minor) >= 37) return ['ok', `CometBFT ${printable(version)}`];
  return ['failed', `The node runs CometBFT ${printable(version)}. Use one with 0.37 or later.`];
}

async function checkIndex(chain: CosmosChain): Promise<CheckResult> {
  const search = chain.rpc.transaction('0'.repeat(64)).catch((error: unknown) => {
    // A proxy may block the method although the node has an index.
    if (BLOCKED.includes(Number(toErrorRecord(error).data.status))) return null;
    throw error;
  });
  if ((await orNull(search, 'IBC_ENDPOINT_ERROR')) !== null) return ['ok', 'tx_search works'];
  return ['failed', 'The node refuses tx_search. Set indexer = "kv" in its config.toml, or use another node.'];
}

function checkHistory({ height, earliestHeight = 0n }: NodeStatus): CheckResult {
  if (earliestHeight <= 1n) return ['ok', 'all blocks'];
  const found = `${height - earliestHeight + 1n} blocks, from height ${earliestHeight}`;
  if (height - earliestHeight >= SHORT_HISTORY_BLOCKS) return ['ok', found];
  return ['warning', `The node has only ${found}. Raise min-retain-blocks in its app.toml, or add fallback_urls.`];
}

async function checkModules(chain: CosmosChain): Promise<CheckResult> {
  const [clients, transfer, unbondingNs] = await Promise.all([
    orNull(chain.query('ibc.core.client.v1.Query/ClientParams', sdk.QueryClientParamsResponseSchema), MISSING),
    orNull(chain.query('ibc.applications.transfer.v1.Query/Params', sdk.QueryTransferParamsResponseSchema), MISSING),
    orNull(chain.unbondingPeriodNs(), 'IBC_UNBONDING_UNKNOWN'),
  ]);
  if (clients === null || transfer === null) {
    const module = clients === null ? 'ibc' : 'transfer';
    return ['failed', `The node does not serve the module ${module}. Use another node, if the chain has that module.`];
  }
  if (!clients.params?.allowedClients.some((type) => type === '*' || type === '07-tendermint')) {
    return [
      'failed',
      'The chain does not allow 07-tendermint clients. Its governance can add them to allowed_clients.',
    ];
  }
  if (!transfer.params?.sendEnabled || !transfer.params.receiveEnabled) {
    return ['warning', "The chain's governance has disabled sending or receiving. Transfers to it may be refunded."];
  }
  if (unbondingNs === null)
    return ['warning', 'The chain has no staking module. A new client needs --unbonding-period.'];
  return ['ok', 'ibc, transfer and staking'];
}

async function checkProofs(chain: CosmosChain): Promise<CheckResult> {
  const proving = new LightClient(chain, chain, '').prove(['nextClientSequence']);
  if (await orNull(proving, 'IBC_ENDPOINT_ERROR')) return ['ok', 'IAVL proofs match the header'];
  return [
    'failed',
    'The node does not prove the state of its previous block. Raise pruning-keep-recent in its app.toml, or use another node.',
  ];
}

async function checkValidators(chain: CosmosChain): Promise<CheckResult> {
  const keyTypes = z.object({ validators: z.array(z.object({ pub_key: z.object({ type: z.string() }) })) });
  const { validators } = await chain.rpc.call('validators', { per_page: '100' }, keyTypes);
  const other = validators.find(({ pub_key }) => pub_key.type !== ED25519_KEY);
  if (other === undefined) return ['ok', 'Ed25519 keys'];
  return [
    'failed',
    `A validator has a key of type ${printable(other.pub_key.type)}. Potoroo can follow only chains with Ed25519 keys.`,
  ];
}

async function checkGasPrice(chain: CosmosChain): Promise<CheckResult> {
  const { gas_price, max_gas_price = gas_price } = chain.config;
  const query = chain.query('cosmos.base.node.v1beta1.Service/Config', sdk.NodeConfigResponseSchema);
  const minimums = (await orNull(query, MISSING))?.minimumGasPrice ?? '';
  const prices = parseGasPrices(minimums).filter(({ scaled }) => scaled > 0n);
  if (prices.length === 0) return ['ok', `${gas_price}; the node names no minimum`];
  const highest = parseGasPrice(max_gas_price);
  const minimum = prices.find(({ denom }) => denom === highest.denom);
  const asked = `The node asks for ${printable(prices.map(formatGasPrice).join(' or '))}`;
  // A fee module may accept tokens that the node does not list.
  if (minimum === undefined) return ['warning', `${asked}, and may refuse ${highest.denom}. Check gas_price.`];
  if (minimum.scaled > highest.scaled) return ['failed', `${asked}. Raise gas_price or max_gas_price to that.`];
  return ['ok', `${gas_price}; the node's minimum is ${formatGasPrice(minimum)}`];
}

/**
 * Simulates the second step of a handshake, for a client that does not exist. If only the message fails, the chain
 * accepts the account's address and key, and its ibc-go accepts Potoroo's handshake.
 */
async function checkAccount(chain: CosmosChain, purpose: Purpose): Promise<CheckResult> {
  const query = chain.query('cosmos.auth.v1beta1.Query/Bech32Prefix', sdk.Bech32PrefixResponseSchema);
  const prefix = (await orNull(query, MISSING))?.bech32Prefix || chain.config.address_prefix;
  if (prefix !== chain.config.address_prefix) return ['failed', `Set address_prefix to "${printable(prefix)}".`];

  const account = await chain.account();
  const end = { chain: '', client: `07-tendermint-${2n ** 63n}`, connection: 'connection-0' };
  const value = toBinary(ConnectionEndSchema, create(ConnectionEndSchema, { versions: [CONNECTION_VERSION] }));
  const proofHeight = { revisionNumber: 0n, revisionHeight: 1n };
  const message = replyMessage('connection', 'try', end, end, { value, proof: Uint8Array.of(0), proofHeight });
  const log = await account.tryOut([packIbcMessage({ ...message, signer: account.address })]);
  if (log?.includes('counterparty client is nil')) {
    const status = purpose === 'link' ? 'failed' : 'warning';
    return [
      status,
      "The chain's ibc-go is older than 8.5, and cannot open a connection to Potoroo until it is upgraded.",
    ];
  }
  // The other checks cover the fee, and a sequence differs while a relayer runs.
  if (log === null || ['message', 'sequence', 'fee', 'funds'].includes(classifyRefusal({ log }))) {
    return ['ok', 'the chain accepts its secp256k1 key'];
  }
  const fix = 'The chain must take secp256k1 keys and relayers without a permit';
  return ['failed', `The chain refuses the transactions of ${account.address}. ${fix}: ${printable(log)}`];
}
