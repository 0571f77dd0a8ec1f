import { DEFAULT_BAN_MS, type PeerChange, type PeerChangeResult } from '#actors/pocket/p2p/core/peer-control.ts';
import { looksLikeBech32, normalizeAddress } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { AdminClient } from '#nodes/admin.ts';
import { withoutName } from '../../client/address.ts';
import { type CommonFlags, localAddressPrefix, resolveHome, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { parsePeerAddress } from '../init/peers.ts';
import { parseDuration } from './duration.ts';
import { formatPeerList } from './format-peers.ts';

const PEER = 'peer id, validator address, multiaddr or host:port';
const MAX_PEER_CHARACTERS = 512;

export function peerCommand(): Command {
  return new Command('peer')
    .description('List, add, remove and ban the peers of a running node on this machine')
    .notes(`
Changes are kept across restarts. A peer can evade a ban with a new node key, so ban a validator by its address, and
block a host with a firewall. A second ban replaces the first, and unban also lifts an automatic one.
`)
    .examples('potoroo peer list --node 1')
    .addCommand(listCommand())
    .addCommand(addCommand())
    .addCommand(removeCommand())
    .addCommand(banCommand())
    .addCommand(unbanCommand());
}

function subcommand(name: string, description: string, examples: readonly string[]): Command {
  return withNode(new Command(name))
    .description(description)
    .jsonOption()
    .addHelpText('after', `\nExamples:\n${examples.map((one) => `  $ potoroo peer ${name} ${one}\n`).join('')}`);
}

function listCommand(): Command {
  const description = 'List peers with their address, protocol version, send queue and score, and the bans';
  return subcommand('list', description, ['--node 1', '--home ./node --json']).action(async (flags: CommonFlags) => {
    const list = await new AdminClient(resolveHome(flags).home).peers();
    if (flags.json) printJson(list);
    else print(formatPeerList(list));
  });
}

function addCommand(): Command {
  const examples = ['203.0.113.7:42069', '/dns4/node.example.org/tcp/42069 --home ./node'];
  return subcommand('add', 'Add a persistent peer, which the node keeps dialling', examples)
    .argument('<address>', 'multiaddr or host:port')
    .action((peer: string, flags: CommonFlags) =>
      change({ kind: 'add', peer }, flags, ({ peer, changed }) =>
        changed ? `added ${peer}; \`potoroo peer list\` shows whether it connects` : `${peer} is already a peer`,
      ),
    );
}

function removeCommand(): Command {
  const examples = ['203.0.113.7:42069', '"$PEER_ID" --node 1'];
  return subcommand('remove', 'Disconnect a peer and stop dialling it. It may still connect to this node', examples)
    .argument('<peer>', PEER)
    .action((peer: string, flags: CommonFlags) =>
      change({ kind: 'remove', peer }, flags, ({ peer }) => [
        `removed ${peer}`,
        'It may dial this node or be discovered again. To prevent that, use `potoroo peer ban`.',
      ]),
    );
}

function banCommand(): Command {
  const examples = ['"$PEER_ID"', 'a81ee35ae520e0c3449bfb127290688bacec2635 --for 30m --node 1'];
  return subcommand('ban', 'Disconnect a peer and refuse all connections with it for a time', examples)
    .argument('<peer>', PEER)
    .option('--for <duration>', 'length of the ban, such as 90s, 30m, 12h or 7d (default: 24h)', parseDuration)
    .action(async (peer: string, flags: CommonFlags & { for?: number }) => {
      const durationMs = flags.for ?? DEFAULT_BAN_MS;
      await change({ kind: 'ban', peer, durationMs }, flags, ({ peer, until }) => `banned ${peer} until ${until}`);
    });
}

function unbanCommand(): Command {
  return subcommand('unban', 'Lift a ban. Name the peer as `potoroo peer list` shows it among the bans', ['"$PEER_ID"'])
    .argument('<peer>', PEER)
    .action((peer: string, flags: CommonFlags) =>
      change({ kind: 'unban', peer }, flags, ({ peer, changed }) =>
        changed ? `lifted the ban of ${peer}` : `${peer} is not banned`,
      ),
    );
}

async function change(
  request: PeerChange,
  flags: CommonFlags,
  describe: (result: PeerChangeResult) => string | string[],
): Promise<void> {
  const peer = await parsePeer(request.peer, flags);
  const result = await new AdminClient(resolveHome(flags).home).changePeers({ ...request, peer });
  if (flags.json) printJson(result);
  else print(describe(result));
  if (request.kind !== 'ban' || !result.validator) return;
  note(
    'This peer is a validator. Its votes and blocks still count, and now reach this node only through other validators.',
  );
}

/** Converts the forms that users type to those that the node accepts. The node validates them. @throws USAGE */
async function parsePeer(argument: string, flags: CommonFlags): Promise<string> {
  // A name with a dot could hide a host.
  const text = /^[\w-]+$/.test(argument) ? await withoutName(argument, flags) : argument.trim();
  if (!/^[!#-[\]-~]+$/.test(text) || text.length > MAX_PEER_CHARACTERS) throw usageError(`expected a ${PEER}`);
  if (/^(?:0x)?[0-9a-f]{40}$/i.test(text)) return normalizeHex(text);
  if (looksLikeBech32(text)) return normalizeAddress(text, await localAddressPrefix({ home: resolveHome(flags).home }));
  return /[.:]/.test(text) ? parsePeerAddress(text) : text;
}
