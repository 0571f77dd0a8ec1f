import { join } from 'node:path';
import type { CompleteLink } from '#actors/pocket/ibc-relayer/config.ts';
import { getIbcSummary } from '#api/routes/ibc.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { nativePath, pathPrefix, voucherDenom } from '#chain/ibc/packet.ts';
import { TRANSFER_PORT } from '#chain/ibc/paths.ts';
import { displayPath, programName, shellPath } from '#cli/terminal/terminal.ts';
import { pinGenesis } from '#config/genesis-file.ts';
import { homeLayout } from '#config/home-layout.ts';
import { listKeys } from '#keys/keystore.ts';
import { type IbcLocalnetLayout, SIDES, type Side } from '#local-network/files.ts';
import { type NetworkPair, USERS } from '#local-network/ibc/pair.ts';
import type { LocalNode } from '#local-network/local-node.ts';
import { POLL_OPTIONS } from '#local-network/node-observer.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import type { Screen } from '../display/screen.ts';
import { formatSummary } from '../display/table.ts';
import { ThroughputMeter } from '../display/throughput.ts';

/** The lines that are printed once the relayer runs. */
export async function formatIntroduction(
  layout: IbcLocalnetLayout,
  networks: NetworkPair,
  link: CompleteLink,
): Promise<string[]> {
  const pages = SIDES.map((side) => `${side} ${networks[side].status.nodes[0]?.rpc_url}/`);
  return [
    '',
    `Networks a and b are linked by ${link.a.channel}, and a relayer is running. Press Ctrl-C to stop. They resume on the next start.`,
    '',
    `Open in a browser: ${pages.join('  ')}`,
    '',
    ...(await formatExample(layout, link)),
    `The relayer's log: ${displayPath(layout.relayerLog)}`,
    `URLs, ports, logs and psql commands of the nodes: ${displayPath(join(layout.directory, '{a,b}', 'localnet.json'))}`,
    '',
  ];
}

/** Empty if the user has removed or renamed a key. */
async function formatExample(layout: IbcLocalnetLayout, link: CompleteLink): Promise<string[]> {
  const genesisOf = (side: Side) => pinGenesis(homeLayout(layout[side].home(1)).genesis).genesis;
  const addressOn = async (side: Side): Promise<string | undefined> => {
    const key = (await listKeys(layout[side].accounts)).keys.find(({ name }) => name === USERS[side]);
    const { params, addressPrefix } = genesisOf(side);
    return key && hasRule(protocolVersion(params), 'bech32Packets')
      ? toBech32(key.address, addressPrefix)
      : key?.address;
  };
  const [alice, bob] = await Promise.all(SIDES.map(addressOn));
  if (alice === undefined || bob === undefined) return [];
  const program = programName();
  const [onA, onB] = SIDES.map((side) => `--dir ${shellPath(layout[side].directory)}`);
  const { token } = genesisOf('a');
  const voucher = voucherDenom(pathPrefix({ portId: TRANSFER_PORT, channelId: link.b.channel }) + nativePath(token));
  return [
    `Send 1000 u${token} from ${USERS.a} on a to ${USERS.b} on b, in another terminal in this directory:`,
    `  ${program} ibc transfer ${USERS.a} ${link.a.channel} ${bob} 1000u${token.toLowerCase()} \\`,
    `    --wait ${onA}`,
    `A few seconds later, ${USERS.b} has a voucher and the u${token} are in escrow:`,
    `  ${program} query balances ${bob} ${onB}`,
    `  ${program} ibc status ${onA}`,
    'Send the voucher home:',
    `  ${program} ibc transfer ${USERS.b} ${link.b.channel} ${alice} 1000 \\`,
    `    --denom ${voucher} \\`,
    `    --wait ${onB}`,
    '',
  ];
}

/** Shows one line for each network and one for the relayer, until the returned function is called. */
export function followPair(
  screen: Screen,
  networks: NetworkPair,
  link: CompleteLink,
  relayer: LocalNode,
): () => Promise<void> {
  const sides = SIDES.map((side) => {
    const urls = networks[side].status.nodes.map((node) => node.rpc_url);
    return {
      side,
      meter: new ThroughputMeter(urls),
      client: new NodeClient(urls[0]!, POLL_OPTIONS),
    };
  });
  const stop = screen.refresh(networks.a.slowdown, async () => {
    const lines = sides.map(async ({ side, meter, client }) => {
      const views = await networks[side].poll();
      return {
        nodes: `${side}  ${formatSummary(views, await meter.measure(views.map((view) => view.height)))}`,
        channel: `from ${side}: ${await describeChannel(client, link[side].channel)}`,
      };
    });
    const shown = await Promise.all(lines);
    const { state, pid } = relayer.status;
    const process = `relayer ${state}${pid === null ? '' : ` (pid ${pid})`}`;
    return [...shown.map(({ nodes }) => nodes), [process, ...shown.map(({ channel }) => channel)].join('  ')];
  });
  return async () => {
    await stop();
    for (const { meter, client } of sides) {
      meter.close();
      client.close();
    }
  };
}

/** A client expires while the networks are stopped for long, and then nothing is relayed. */
async function describeChannel(node: NodeClient, id: string): Promise<string> {
  const summary = await node.call(getIbcSummary, {}).catch(() => null);
  const channel = summary?.channels.find(({ channel_id }) => channel_id === id);
  const client = summary?.clients.find(({ client_id }) => client_id === channel?.client_id);
  if (channel === undefined || client === undefined) return 'node 1 is not responding';
  if (client.status === 'active') return `${channel.open_packets} open packets`;
  return `client ${client.status} (see docs/reference/ibc.md)`;
}
