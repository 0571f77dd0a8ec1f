import { NATIVE_DENOM, parseTransferData, senderAddress, voucherDenom } from '#chain/ibc/packet.ts';
import { decodeRateLimit } from '#chain/ibc/rate-limit.ts';
import { isZeroHeight } from '#chain/ibc/tendermint/height.ts';
import { NS_PER_MS, toNs } from '#chain/ibc/tendermint/time.ts';
import {
  decodeChannel,
  decodeClientState,
  decodeConnection,
  decodeConsensusState,
  decodeDenom,
  decodePacket,
} from '#chain/ibc/values.ts';

/** The states of a connection or channel, by their number. */
const STATES = ['UNINITIALIZED', 'INIT', 'TRYOPEN', 'OPEN', 'CLOSED'];

/** Of a sequence, or of the number of the next ID. */
const COUNTER_BYTES = 8;

type Facts = Record<string, string | bigint | boolean | undefined>;

/** The keys whose values the SQL views show, and how to decode them. Amounts and IDs are text already. */
const DECODERS: readonly (readonly [RegExp, (value: Uint8Array) => Facts])[] = [
  [/^clients\/[^/]+\/clientState$/, clientFacts],
  [/^clients\/[^/]+\/consensusStates\//, consensusFacts],
  [/^connections\//, connectionFacts],
  [/^channelEnds\//, channelFacts],
  [/^denom\//, (value) => ({ ...decodeDenom(value) })],
  [/^packet\//, packetFacts],
  [/^limit\//, rateLimitFacts],
];

/** The column `facts` of a row in table `ibc_value`: a JSON object, or null if no view decodes this value. */
export function ibcFacts(key: string, value: Uint8Array): string | null {
  const decode = decoderOf(key);
  if (decode === undefined) return null;
  try {
    return JSON.stringify(decode(value), (_name, field: unknown) => storable(field));
  } catch {
    // Only a forged snapshot has such a value. The state hash check refuses it after its rows are written.
    return null;
  }
}

/** False for a value that the ledger could not read. */
export function isDecodable(key: string, value: Uint8Array): boolean {
  if (key.startsWith('next')) return value.length === COUNTER_BYTES;
  return decoderOf(key) === undefined || ibcFacts(key, value) !== null;
}

function decoderOf(key: string): ((value: Uint8Array) => Facts) | undefined {
  return DECODERS.find(([pattern]) => pattern.test(key))?.[1];
}

function storable(field: unknown): unknown {
  if (typeof field === 'bigint') return String(field);
  return typeof field === 'string' ? storableText(field) : field;
}

/** PostgreSQL cannot store text, or read any field of a JSON document, that has a NUL character or half a surrogate pair. */
export function storableText(text: string): string {
  return text.toWellFormed().replaceAll('\0', '\ufffd');
}

function clientFacts(value: Uint8Array): Facts {
  const { chainId, frozenHeight, latestHeight, trustingPeriod } = decodeClientState(value);
  return {
    chain_id: chainId,
    frozen: !isZeroHeight(frozenHeight),
    latest_revision: latestHeight?.revisionNumber,
    latest_height: latestHeight?.revisionHeight,
    trusting_period_ms: toNs(trustingPeriod) / NS_PER_MS,
  };
}

function consensusFacts(value: Uint8Array): Facts {
  return { time_ms: toNs(decodeConsensusState(value).timestamp) / NS_PER_MS };
}

function connectionFacts(value: Uint8Array): Facts {
  const { clientId, state, counterparty } = decodeConnection(value);
  return {
    client_id: clientId,
    state: STATES[state],
    counterparty_client_id: counterparty?.clientId,
    counterparty_connection_id: counterparty?.connectionId,
  };
}

function channelFacts(value: Uint8Array): Facts {
  const { state, connectionHops, counterparty } = decodeChannel(value);
  return {
    state: STATES[state],
    connection_id: connectionHops[0],
    counterparty_port_id: counterparty?.portId,
    counterparty_channel_id: counterparty?.channelId,
  };
}

function rateLimitFacts(value: Uint8Array): Facts {
  const { windowMs, inflow, outflow } = decodeRateLimit(value);
  return { window_ms: windowMs, max_inflow: inflow.max ?? undefined, max_outflow: outflow.max ?? undefined };
}

/** This chain sends its own token, whose path is one word, or a voucher, whose path begins with a port and a channel. */
function sentDenom(path: string): string {
  return path.includes('/') ? voucherDenom(path) : NATIVE_DENOM;
}

function packetFacts(value: Uint8Array): Facts {
  const { data, timeoutTimestamp } = decodePacket(value);
  const transfer = parseTransferData(data);
  return {
    ...transfer,
    sender: (transfer && senderAddress(transfer)) ?? transfer?.sender,
    denom: transfer ? sentDenom(transfer.denom) : undefined,
    path: transfer?.denom,
    timeout_ns: timeoutTimestamp,
  };
}
