import { existsSync } from 'node:fs';
import { Option } from 'commander';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { requireNoHome } from '#config/home.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { isUnusedKey } from '#config/unrecorded-key.ts';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { httpUrl } from '#runtime/io/http/listen.ts';
import { defaultHome, resolveNodeUrl, withHome } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { collect } from '../../terminal/arguments.ts';
import { formatFields } from '../../terminal/columns.ts';
import { useHome } from '../../terminal/home-owner.ts';
import { note, print, printJson, programName, usageError } from '../../terminal/terminal.ts';
import { holdUnrecordedKey } from '../signer/unrecorded-key.ts';
import { type ActivationHeights, fetchActivationHeights } from './activation-heights.ts';
import { fetchGenesis, type LoadedGenesis, loadGenesisFile, requireHash, withGenesisClient } from './genesis.ts';
import { findGenesisAddresses, type OwnEntry } from './genesis-addresses.ts';
import { type GenesisOrigin, installCheckedState } from './genesis-state.ts';
import { type HomeOptions, initializeHome } from './home.ts';
import { explainPortMismatch, fetchPeerAddresses, parsePeerAddress } from './peers.ts';
import { parseKeyProtection } from './validator-key.ts';

interface InitFlags {
  home?: string;
  join?: string;
  dir?: string;
  genesis?: string;
  genesisHash?: string;
  peer: string[];
  announce?: string;
  startFrom?: HomeOptions['startFrom'];
  passwordFile?: string;
  unencrypted: boolean;
  json: boolean;
}

export function initCommand(): Command {
  return withHome(new Command('init'))
    .description('Create the home directory of a new node: genesis, peers, keys and ports')
    .option(
      '--join <url>',
      'join the network of a running node: its RPC URL, several separated by commas, or its number in a local network',
    )
    .option('--dir <directory>', 'directory of that local network (default: localnet)')
    .option('--genesis <file>', 'genesis file of the network, instead of --join')
    .option('--genesis-hash <hash>', 'expected SHA-256 of the genesis file, from a source you trust')
    .option(
      '--peer <address>',
      'host:port or multiaddr of a peer; repeatable (default with --genesis: the validators of the file)',
      collect,
      [],
    )
    .option('--announce <host>', 'public host or host:port of this node; also makes it listen on all interfaces')
    .addOption(
      new Option(
        '--start-from <start>',
        'snapshot: join quickly, without the earlier history (default); genesis: fetch every block',
      ).choices(['snapshot', 'genesis']),
    )
    .option('--password-file <file>', 'file with the password of the validator key; the node reads it at each start')
    .option('--unencrypted', 'store the validator key unencrypted', false)
    .jsonOption()
    .notes(`
An existing home is never overwritten. If keys/validator.json already exists, it becomes the validator key. A key from a
backup or another home signs only after \`potoroo signer import\` or \`potoroo signer accept\`.
With --genesis, a validator of that file listens on the port of its entry, and announces its host.
`)
    .examples(
      'potoroo init --join https://rpc.example.org --announce node.example.org --password-file ./secret',
      'potoroo init --genesis ./genesis.json --peer 203.0.113.7:42069 --home ./node --unencrypted',
      'potoroo init --join https://rpc.example.org --start-from genesis --password-file ./secret',
      'potoroo init --join 1 --unencrypted            join the local network in ./localnet',
    )
    .action(init);
}

async function init(flags: InitFlags): Promise<void> {
  const layout = homeLayout(flags.home ?? defaultHome());
  useHome(layout.home);
  const protection = parseKeyProtection(flags);
  const given = flags.peer.map(parsePeerAddress);
  const { text, genesis, hash, peers, ownAddress, output, heights, origin } = await networkOf(flags, layout);
  if (flags.genesisHash !== undefined) requireHash(hash, flags.genesisHash);
  if (flags.join !== undefined && given.length + peers.length === 0) {
    const fix = 'Add one with --peer host:port';
    throw new CodedError(
      'PEERS_UNKNOWN',
      `no node of the network announces an address that this machine can reach. ${fix}`,
    );
  }
  requireNoHome(layout, text);
  await installCheckedState(layout, genesis, origin);
  const hadKey = existsSync(layout.validatorKey);
  const key = await initializeHome(layout, {
    genesis: text,
    heights,
    peers: [...new Set([...given, ...peers])],
    hasDefaultPeers: flags.genesis !== undefined && given.length === 0,
    announce: flags.announce,
    ownAddress,
    output,
    startFrom: flags.startFrom,
    protection,
  });
  // A founder signs the first block without further steps in the home that created the key. Any other key may have a past.
  const isLaunch = flags.join === undefined && genesis.validators.some(({ address }) => toHex(address) === key.address);
  const config = loadConfig(layout.home);
  const home = { layout, config, genesis };
  if (hadKey && !(isLaunch && isUnusedKey(home, key.address))) await holdUnrecordedKey(home);
  const { rpc, p2p, database } = config;
  const made = {
    home: layout.home,
    network_id: genesis.networkId,
    genesis_sha256: hash,
    validator: key.address,
    public_key: key.publicKey,
    peers: p2p.peers.length,
    start_from: database.start_from,
    listen: p2p.listen[0],
    ...(p2p.announce.length > 0 && { announce: p2p.announce[0] }),
    rpc_url: httpUrl(rpc.host, rpc.port),
  };
  if (flags.json) printJson(made);
  else print(formatFields(made, 14));
  if (flags.genesisHash === undefined) {
    note('Compare genesis_sha256 with a source you trust: the genesis file defines the validators.');
  }
  if (flags.startFrom === undefined && ownAddress === undefined) {
    note(
      'On a long chain this node starts from a snapshot. For the whole history, set database.start_from to "genesis" first.',
    );
  }
  if (made.peers === 0) note('This node has no peers. Add some to p2p.peers in its config.json.');
  note(describeRole(genesis, key.address, p2p.listen[0]!, flags));
  note(`Next: ${programName()} start${flags.home === undefined ? '' : ` --home ${shellWord(flags.home)}`}`);
}

/** A founder must notice if this home lacks the key of its entry. */
export function describeRole(
  { validators }: Genesis,
  key: string,
  listen: string,
  { join }: Pick<InitFlags, 'join'>,
): string[] {
  const own = validators.find(({ address }) => toHex(address) === key);
  if (own === undefined)
    return join === undefined
      ? [
          'The key of this home is not in the genesis file, so the node starts as a full node.',
          'If you are a founder, do not launch: check --home, and your entry in the network file.',
        ]
      : [];
  const role =
    toHex(own.output) === key
      ? 'warning: this validator key is its own output address. If it is lost or stolen, so is the stake.'
      : `This node is a validator of the genesis file. Its stake belongs to ${toHex(own.output)}.`;
  const mismatch = explainPortMismatch(own.serviceUrl, listen);
  return mismatch === null ? [role] : [role, mismatch];
}

interface Network extends LoadedGenesis, OwnEntry {
  readonly peers: string[];
  readonly heights: ActivationHeights;
  readonly origin: GenesisOrigin;
}

/** Loads the genesis and the peer addresses of the network. @throws USAGE, GENESIS_*, and the node's errors */
async function networkOf({ join, dir, peer, genesis: file }: InitFlags, layout: HomeLayout): Promise<Network> {
  if ((join === undefined) === (file === undefined)) {
    throw usageError('specify which network to join with either --join <url of a running node> or --genesis <file>');
  }
  if (file !== undefined) {
    const loaded = loadGenesisFile(file);
    const { peers, ...own } = await findGenesisAddresses(layout, loaded.genesis);
    return { ...loaded, ...own, peers: peer.length > 0 ? [] : peers, heights: {}, origin: { file } };
  }
  const url = resolveNodeUrl({ node: join, dir });
  return withGenesisClient(url, async (client) => {
    note(`Fetching the genesis file and peer addresses from ${client.url}`);
    const found = await fetchGenesis(client);
    return {
      ...found,
      origin: { url },
      peers: await fetchPeerAddresses(client),
      heights: await fetchActivationHeights(client, found.genesis),
    };
  });
}
