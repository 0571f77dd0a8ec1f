import { existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { Option } from 'commander';
import { ADDRESS_PREFIX, ADDRESS_PREFIX_FIX, DEFAULT_ADDRESS_PREFIX } from '#chain/encoding/address-text.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { type LocalnetLayout, localnetLayout, type NodeStatus, readStatus } from '#local-network/files.ts';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { httpUrl } from '#runtime/io/http/listen.ts';
import { HIDDEN } from '#runtime/logging/secrets.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { splitUrls } from '#sdk/node/node-client.ts';
import type { Command } from '../command.ts';
import { readPublishedUrl } from '../process/run-files.ts';
import { parseHex32 } from '../terminal/arguments.ts';
import { useHome } from '../terminal/home-owner.ts';
import { noteOnce, usageError } from '../terminal/terminal.ts';
import { isGatewayDirectory, requireNoGateway, runningStatus, servesAll } from './local-target.ts';
import { type RememberedNetwork, readRememberedNetwork, usesRememberedNetwork } from './network/remembered.ts';

/** The default RPC URL. */
const DEFAULT_NODE = 'http://127.0.0.1:50832';
export const DEFAULT_LOCALNET = 'localnet';
export const DEFAULT_REHEARSAL = 'rehearsal';
export const USING_LOCALNET = `using the local network in ./${DEFAULT_LOCALNET}`;

/**
 * The options that select a node. They mean the same in every command:
 * - `--home H`: the node of this home. Without any option it is that of `POTOROO_HOME`, else of `~/.potoroo`.
 * - `--node URL`: the node that answers there; `--node URL,URL`: the first that is up to date; `--node 2`: the second
 *   node of the local network in `--dir`.
 * - `--dir D` alone: the first running node of that local network.
 * - A home without a node: the network that `potoroo network use` has saved in it.
 * - No option and no default home: the local network that runs in `./localnet`, else the default URL.
 *
 * A home is resolved to a URL for commands that query a node, and a URL to a home for commands that need its files.
 * Keys are those of the home, or the accounts of the local network that was named; `--keys-dir` names others.
 */
export interface TargetFlags {
  home?: string;
  node?: string;
  dir?: string;
  keysDir?: string;
  passwordFile?: string;
  addressPrefix?: string;
  networkId?: string;
  token?: string;
}

export interface SelectedNode {
  /** One URL, or a list for NodeClient. */
  readonly url: string;
  /** The node's home, if it was found through one. */
  readonly home: HomeLayout | null;
  readonly remembered?: RememberedNetwork;
}

/** The options of a command that selects a node and has `--json`. */
export interface CommonFlags extends TargetFlags {
  json: boolean;
}

/** Adds the options that select a node. */
export function withNode(command: Command): Command {
  return withHome(command)
    .option('--node <url>', 'RPC URL of the node, several separated by commas, or its number in a local network')
    .option(
      '--dir <directory>',
      `local network directory (default: ${DEFAULT_LOCALNET}); without --node, selects any running node in it`,
    );
}

/** Adds --home, for a command that needs only a node's home. */
export function withHome(command: Command): Command {
  return command.option('--home <directory>', 'home directory of the node (default: $POTOROO_HOME, else ~/.potoroo)');
}

/** The home that is used without --home. */
export function defaultHome(): string {
  return process.env.POTOROO_HOME || join(userHome(), '.potoroo');
}

/** A container may run under a uid that has neither HOME nor a passwd entry. Docker sets HOME to / for such a user. */
function userHome(): string {
  return attempt(() => homedir()) ?? '/';
}

/** True if the default home exists. */
export function hasDefaultHome(): boolean {
  return isHome(homeLayout(defaultHome()));
}

/** True if the default home has a node, or remembers a network. */
export function hasDefaultNetwork(): boolean {
  return hasDefaultHome() || usesRememberedNetwork(homeLayout(defaultHome()));
}

/** Throws for a home that cannot be read, so that it is not reported as missing. */
function isHome({ config }: HomeLayout): boolean {
  return statSync(config, { throwIfNoEntry: false }) !== undefined;
}

/** The home that the flags select. @throws USAGE, HOME_MISSING, LOCALNET_MISSING, LOCALNET_NOT_RUNNING, NODE_NUMBER */
export function resolveHome(flags: TargetFlags): HomeLayout {
  const layout = homeLayout(directoryOf(flags));
  useHome(layout.home);
  if (isHome(layout)) return layout;
  throw new CodedError(
    'HOME_MISSING',
    `${layout.home} has no config.json. Select a node with --home (or --node 1 in a local network), or create a home with \`potoroo init\` (docs/operate/configure.md)`,
    { home: layout.home },
  );
}

function directoryOf({ home, node, dir }: TargetFlags): string {
  if (home !== undefined && node !== undefined) throw usageError('--home and --node cannot be used together');
  if (home !== undefined) return home;
  if (dir !== undefined && isGatewayDirectory(dir)) return localnetLayout(dir).home(1);
  if (node !== undefined)
    return isNumber(node) ? nodeInNetwork(node, dir).home : homeAt(splitUrls(checkedUrl(node))[0]!, dir);
  return dir === undefined ? defaultHome() : runningNode(dir).home;
}

/** Finds the local home of the node at this URL. @throws HOME_MISSING */
function homeAt(url: string, dir = DEFAULT_LOCALNET): string {
  const layout = localnetLayout(dir);
  const local = existsSync(layout.status) ? readStatus(layout).nodes.map(({ number }) => layout.home(number)) : [];
  const wanted = new URL(url.replace('//localhost', '//127.0.0.1')).origin;
  const home = [defaultHome(), ...local].find((one) => publishedUrl(homeLayout(one)) === wanted);
  if (home !== undefined) return home;
  throw new CodedError(
    'HOME_MISSING',
    `this command needs the files of the node at ${wanted}, but its home directory is not known. Pass --home`,
  );
}

/** The URL of the node that the flags select, or a list for NodeClient. @throws as resolveHome, NODE_NOT_RUNNING */
export function resolveNodeUrl(flags: TargetFlags): string {
  return resolveNode(flags).url;
}

/** As resolveHome, for a command that changes nothing: it may choose a node of the local network that runs here. */
export function resolveHomeToRead(flags: TargetFlags): HomeLayout {
  if (!impliesLocalnet(flags)) return resolveHome(flags);
  noteOnce(USING_LOCALNET);
  return resolveHome({ dir: DEFAULT_LOCALNET });
}

/** The node that the flags select, for `connect`. @throws as resolveNodeUrl */
export function resolveNode({ home, node, dir }: TargetFlags): SelectedNode {
  if (node !== undefined) {
    return { url: isNumber(node) ? nodeInNetwork(node, dir).rpc_url : checkedUrl(node), home: null };
  }
  if (home === undefined && dir !== undefined) return { url: runningNode(dir).rpc_url, home: null };
  if (impliesLocalnet({ home })) {
    noteOnce(USING_LOCALNET);
    return { url: runningNode(DEFAULT_LOCALNET).rpc_url, home: null };
  }
  const remembered = readRememberedNetwork(homeLayout(home ?? defaultHome()));
  if (remembered !== null) {
    if (home === undefined && runningStatus(localnetLayout(DEFAULT_LOCALNET)) !== null)
      noteOnce(
        `using the remembered network ${remembered.network_id}. For the local one, pass --dir ${DEFAULT_LOCALNET}`,
      );
    return { url: remembered.url, home: null, remembered };
  }
  // A user without a home talks to a node that someone else runs on this machine.
  if (home === undefined && !hasDefaultHome()) return { url: DEFAULT_NODE, home: null };
  const layout = resolveHome({ home });
  return { url: urlOfHome(layout), home: layout };
}

/** True if nothing selects a node, and a local network runs in the default directory. */
function impliesLocalnet({ home, node, dir }: TargetFlags): boolean {
  const isSelected = (home ?? node ?? dir) !== undefined;
  return !isSelected && runningStatus(localnetLayout(DEFAULT_LOCALNET)) !== null && !hasDefaultNetwork();
}

/** If the default node is absent while a local network runs here, adds the option that selects that network. */
export function suggestLocalnet(error: CodedError): CodedError {
  const { code, message, data } = error;
  const isDefault = code === 'NODE_UNREACHABLE' && message.includes(DEFAULT_NODE);
  const dir = isDefault && [DEFAULT_LOCALNET, DEFAULT_REHEARSAL].find((one) => runningStatus(localnetLayout(one)));
  return dir
    ? new CodedError(code, `${message}. For the network that runs in ./${dir}, pass --dir ${dir}`, data)
    : error;
}

/** The local network that the command acts on. Null if it may be any other network. */
export function targetLocalnet(flags: TargetFlags): LocalnetLayout | null {
  const { home, node, dir, networkId } = flags;
  const layout = localnetLayout(dir ?? DEFAULT_LOCALNET);
  if (networkId !== undefined && networkId !== runningStatus(layout)?.network_id) return null;
  if (node !== undefined) return isNumber(node) || servesAll(layout, node) ? layout : null;
  return (home === undefined && dir !== undefined) || impliesLocalnet(flags) ? layout : null;
}

/** The URL of a home's node, or the URL that it would have if it were running. @throws NODE_NOT_RUNNING, CONFIG_* */
function urlOfHome(layout: HomeLayout): string {
  const published = publishedUrl(layout);
  if (published !== null) return published;
  const { host, port } = loadConfig(layout.home).rpc;
  if (port !== 0) return httpUrl(host, port);
  throw notRunningError(layout);
}

export function notRunningError({ home }: HomeLayout): CodedError {
  return new CodedError(
    'NODE_NOT_RUNNING',
    `no node is running in ${home}. Start it with \`potoroo start --home ${shellWord(home)}\``,
    { home },
  );
}

/** The URL that the node wrote at startup. It is stale if the node was killed. */
function publishedUrl({ rpcAddress }: HomeLayout): string | null {
  return readPublishedUrl(rpcAddress) || null;
}

export function isNumber(node: string | undefined): node is string {
  return node !== undefined && /^[1-9]\d{0,3}$/.test(node);
}

/** @throws LOCALNET_MISSING, NODE_NUMBER */
function nodeInNetwork(number: string, dir = DEFAULT_LOCALNET): Pick<NodeStatus, 'home' | 'rpc_url'> {
  requireNoGateway(dir);
  const layout = localnetLayout(dir);
  const { nodes } = readStatus(layout);
  const found = nodes.find((one) => one.number === Number(number));
  // The directory may have been moved since its status was written.
  if (found !== undefined) return { home: layout.home(found.number), rpc_url: found.rpc_url };
  throw new CodedError('NODE_NUMBER', `there is no node ${number}. Use a number from 1 to ${nodes.length}`);
}

/** @throws LOCALNET_MISSING, LOCALNET_NOT_RUNNING */
function runningNode(dir: string): NodeStatus {
  requireNoGateway(dir);
  const running = readStatus(localnetLayout(dir)).nodes.find(({ state }) => state === 'running');
  if (running !== undefined) return running;
  throw new CodedError(
    'LOCALNET_NOT_RUNNING',
    `the local network in ${dir} is not running. Start it with \`potoroo localnet --dir ${shellWord(dir)}\``,
    { directory: dir },
  );
}

/** @throws USAGE */
function checkedUrl(node: string): string {
  const invalid = splitUrls(node).find((url) => !/^https?:\/\//i.test(url) || !URL.canParse(url));
  if (invalid === undefined) return node;
  // A login or a query may be a key, wherever a mistake has put it.
  const shown = invalid.replace(/(?<=^(?:\w+:\/\/)?)(?!\w+:\/\/).*@/s, `${HIDDEN}@`).replace(/\?.*/s, `?${HIDDEN}`);
  throw usageError(`expected a URL like ${DEFAULT_NODE} or the number of a node in a local network, not "${shown}"`);
}

/** --address-prefix, for a command that asks no node. */
export function addressPrefixOption(standard = `that of the home, else ${DEFAULT_ADDRESS_PREFIX}`): Option {
  return new Option('--address-prefix <prefix>', `prefix of Bech32 addresses (default: ${standard})`).argParser(
    (text) => {
      if (ADDRESS_PREFIX.test(text)) return text;
      throw usageError(`--address-prefix is invalid: ${ADDRESS_PREFIX_FIX}`);
    },
  );
}

/** The prefix of Bech32 addresses, without asking a node: from the option, the home or the default. */
export async function localAddressPrefix(flags: TargetFlags): Promise<string> {
  return flags.addressPrefix ?? (await localNetwork(flags))?.addressPrefix ?? DEFAULT_ADDRESS_PREFIX;
}

/** What the selected home remembers, or has in its genesis file. Null if it has neither. */
export async function localNetwork(
  flags: TargetFlags,
): Promise<Pick<Genesis, 'networkId' | 'addressPrefix' | 'token'> | null> {
  const { home, dir = impliesLocalnet(flags) ? DEFAULT_LOCALNET : undefined } = flags;
  const layout = homeLayout(home ?? (dir === undefined ? defaultHome() : localnetLayout(dir).home(1)));
  const saved = readRememberedNetwork(layout);
  if (saved !== null) return { networkId: saved.network_id, addressPrefix: saved.address_prefix, token: saved.token };
  if (!existsSync(layout.genesis)) return null;
  const { pinGenesis } = await import('#config/genesis-file.ts');
  return pinGenesis(layout.genesis).genesis;
}

/** Adds --height. */
export function withHeight(command: Command): Command {
  return command.option('--height <height>', 'query the state after this block (default: the latest)');
}

/** @param text the option's value. If it is absent, so is the result. @throws USAGE */
export function parseHeightArgument(text?: string): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text) && Number(text) > 0) return Number(text);
  throw usageError(
    'the height must be a whole number from 1. Leave it out for the latest block. For the genesis, use SQL, as in `potoroo db query "select * from accounts_at(0)"`',
  );
}

/** Normalises a transaction hash argument to lower case without 0x. @throws USAGE */
export function parseHashArgument(text: string): string {
  return parseHex32(text, 'a transaction hash must be 64 hex digits');
}
