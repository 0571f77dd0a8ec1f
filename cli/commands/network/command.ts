import { existsSync, rmSync } from 'node:fs';
import { Connection } from '#api/client/connection.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { fetchNetworkId } from '#sdk/client/transactions/prepare.ts';
import { type NodeClient, splitUrls, withClient } from '#sdk/node/node-client.ts';
import {
  isRememberedNetwork,
  type RememberedNetwork,
  readRememberedNetwork,
  rememberNetwork,
} from '../../client/network/remembered.ts';
import { type CommonFlags, defaultHome, resolveNodeUrl, withHome } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson, usageError } from '../../terminal/terminal.ts';

export function networkCommand(): Command {
  return new Command('network')
    .description('Remember a network, so that commands need no --node')
    .examples('potoroo network use https://rpc.example.org', 'potoroo network show')
    .addCommand(
      withHome(new Command('use'))
        .description("Save a node's URL with the ID, address prefix and token of its network")
        .argument('<url>', 'RPC URL of the node, or several separated by commas')
        .option('--network-id <id>', 'refuse a node of any other network')
        .jsonOption()
        .notes(`--node, --dir and a home with a node of its own come first. If the node later serves another network,
commands refuse it. Use one --home for each network.`)
        .examples('potoroo network use https://rpc.example.org --network-id example-1')
        .action(use),
    )
    .addCommand(
      withHome(new Command('show'))
        .description('Show the remembered network, without asking its node')
        .jsonOption()
        .examples('potoroo network show')
        .action(show),
    )
    .addCommand(
      withHome(new Command('forget'))
        .description('Forget the remembered network. Keys are kept')
        .jsonOption()
        .examples('potoroo network forget')
        .action(forget),
    );
}

async function use(given: string, flags: CommonFlags): Promise<void> {
  const layout = homeWithoutNode(flags);
  const url = resolveNodeUrl({ node: given });
  const network = await withClient(url, (client) => readNetwork(client, url), { networkId: flags.networkId });
  rememberNetwork(layout, network);
  printNetwork(network, flags);
}

/** @throws NODE_ANSWER, and the node's errors */
async function readNetwork(client: NodeClient, url: string): Promise<RememberedNetwork> {
  const { addressPrefix, token } = await client.notation();
  const network = { url, network_id: await fetchNetworkId(client), address_prefix: addressPrefix, token };
  if (isRememberedNetwork(network)) return network;
  throw new CodedError('NODE_ANSWER', `${client.url} reports an invalid network ID, address prefix or token`);
}

function show(flags: CommonFlags): void {
  const layout = homeWithoutNode(flags);
  const network = readRememberedNetwork(layout);
  if (network === null)
    throw new CodedError(
      'NETWORK_NOT_REMEMBERED',
      `${layout.home} remembers no network. Run \`potoroo network use URL\``,
    );
  printNetwork(network, flags);
}

function forget({ home = defaultHome(), json }: CommonFlags): void {
  const { rememberedNetwork } = homeLayout(home);
  const forgotten = existsSync(rememberedNetwork);
  rmSync(rememberedNetwork, { force: true });
  if (json) printJson({ forgotten });
  else print(forgotten ? 'The network is forgotten.' : 'No network was remembered.');
}

/** @throws USAGE */
function homeWithoutNode({ home = defaultHome() }: CommonFlags): HomeLayout {
  const layout = homeLayout(home);
  if (!existsSync(layout.config)) return layout;
  throw usageError(
    `${layout.home} has a node, which its commands always use. For another network, pass another --home`,
  );
}

/** The URLs are shown without logins and queries. */
function printNetwork(network: RememberedNetwork, { json }: CommonFlags): void {
  const shown = { ...network, url: new Connection(splitUrls(network.url)).url };
  if (json) printJson(shown);
  else print(formatColumns(Object.entries(shown)));
}
