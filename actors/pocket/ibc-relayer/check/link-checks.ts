import { printable } from '#api/client/node-error.ts';
import { ChannelSchema } from '#chain/gen/ibc/channel_pb.ts';
import { ConnectionEndSchema, State } from '#chain/gen/ibc/connection_pb.ts';
import { revisionOf } from '#chain/ibc/tendermint/height.ts';
import { NS_PER_SECOND, toNs } from '#chain/ibc/tendermint/time.ts';
import { orNull, toErrorRecord } from '#runtime/errors.ts';
import type { CompleteLink } from '../config.ts';
import { type ClientView, clientStatus } from '../core/client.ts';
import { endKey } from '../core/handshake.ts';
import { decodeResponse } from '../core/untrusted.ts';
import type { LightClient } from '../light-client.ts';
import type { CheckResult, Checks } from './finding.ts';

type End = CompleteLink['a'];

/** What a running relayer can outlive is only a warning: it still refunds, and it keeps substitutes alive. */
export function linkChecks(client: LightClient, own: End, other: End): Checks {
  return {
    channel: () => checkChannel(client, own, other),
    client: () => checkClient(client),
    packets: () => checkPackets(client, own),
  };
}

async function checkChannel({ host }: LightClient, own: End, other: End): Promise<CheckResult> {
  const fix = 'Check the URL, and the IDs in links.';
  const stored = await host.read(endKey('channel', own.channel));
  if (stored === null) return ['failed', `${host.name} has no ${own.channel}. ${fix}`];
  const { state, counterparty, connectionHops } = decodeResponse(ChannelSchema, stored);
  if (state === State.INIT || state === State.TRYOPEN) {
    return ['warning', `The handshake is not finished. Run \`potoroo ibc link ${own.chain} ${other.chain}\`.`];
  }
  const connection = await host.read(endKey('connection', connectionHops[0] ?? own.connection));
  const { clientId } = decodeResponse(ConnectionEndSchema, connection ?? new Uint8Array());
  if (counterparty?.channelId !== other.channel || clientId !== own.client) {
    return ['failed', `It leads to ${printable(`${counterparty?.channelId} through ${clientId}`)}. ${fix}`];
  }
  return state === State.OPEN ? ['ok', `open to ${other.channel} on ${other.chain}`] : ['warning', 'It is not open.'];
}

async function checkClient(client: LightClient): Promise<CheckResult> {
  const view = await client.load();
  const status = clientStatus(view);
  const command = `potoroo ibc create-client ${client.host.name} ${client.source.name} --like ${client.id}`;
  const recovery = `recover it with a substitute from \`${command}\``;
  if (status !== 'active') return ['warning', `${view.id} is ${status}: ${recovery}.`];
  const { chainId } = await client.source.head();
  if (revisionOf(chainId) > revisionOf(view.state.chainId)) {
    const problem = `${view.id} follows ${printable(view.state.chainId)}, but the chain has restarted as ${printable(chainId)}`;
    return ['warning', `${problem}. When it has expired, ${recovery}.`];
  }
  client.requireSource(view, chainId);
  const unbondingNs = await orNull(client.source.unbondingPeriodNs(), 'IBC_UNBONDING_UNKNOWN');
  if (unbondingNs !== null && unbondingNs <= toNs(view.state.trustingPeriod)) {
    const problem = `${view.id} trusts validators for longer than the ${unbondingNs / NS_PER_SECOND} s in which they unstake`;
    return ['warning', `${problem}. Raise the unstaking time of ${client.source.name}.`];
  }
  return checkUpdate(client, view);
}

async function checkUpdate(client: LightClient, view: ClientView): Promise<CheckResult> {
  try {
    await client.updatesTo(view, await client.source.latestHeader());
    return ['ok', `${view.id} is active, and can be updated`];
  } catch (error) {
    // A conflict is for the relayer to freeze, so it must not keep the relayer from starting.
    return ['warning', `${view.id} cannot be updated now: ${toErrorRecord(error).message}`];
  }
}

async function checkPackets({ host }: LightClient, { channel }: End): Promise<CheckResult> {
  const [open] = (await host.commitments(channel, null, 1)).items;
  if (open === undefined) return ['ok', 'none is open'];
  if ((await host.packets(channel, [open.sequence])).length > 0)
    return ['ok', `the node has the open packet ${open.sequence}`];
  return ['warning', `The node lacks the open packet ${open.sequence}. Add a node with more history to fallback_urls.`];
}
