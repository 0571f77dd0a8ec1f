/** Finds the name of the token, so that a command can read and print amounts. */
import { existsSync } from 'node:fs';
import { type Command, Option } from 'commander';
import { setTokenName, tokenName } from '#api/text/amounts.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { CodedError, hasCode, unlessUnavailable } from '#runtime/errors.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import { localNetwork, resolveNode, type TargetFlags } from '../resolve-node.ts';
import { connect } from './connect.ts';

/** A mistake in the arguments is reported soon, even if no node responds. */
const BRIEFLY = { timeoutMs: 3_000, retries: 0 };
/** It may be a valid amount, but only the node can tell. */
const OTHER_UNIT = /^\p{Nd}(?:[\p{Nd}.,'’٫٬\s]*\p{Nd})?\s?(?![uµ]?pokt$)[a-zµ]{3,9}$/iu;

/** An option of a sending command whose value may name the token. `prepareAmounts` parses it once the name is known. */
export class TokenDependentOption extends Option {
  readonly parse: (text: string) => unknown;

  constructor(flags: string, description: string, parse: (text: string) => unknown) {
    super(flags, description);
    this.parse = parse;
  }
}

/** Runs before a command that sends a transaction, because such a command checks its arguments before it connects. */
export async function prepareAmounts(command: Command): Promise<void> {
  const flags = command.opts<TargetFlags & { offline?: string }>();
  if (flags.offline !== undefined) await learnTokenOffline(flags);
  else {
    const isNeeded = [...command.args, ...Object.values(flags)].some((value) => OTHER_UNIT.test(String(value)));
    const name = findToken(flags, isNeeded);
    setTokenName(isNeeded ? await name : ((await unlessUnavailable(name)) ?? undefined));
  }
  for (const option of command.options) {
    const text: unknown = command.getOptionValue(option.attributeName());
    if (option instanceof TokenDependentOption && typeof text === 'string')
      command.setOptionValue(option.attributeName(), option.parse(text));
  }
}

/** The name on the selected network. A home's node may still be starting. @throws the node's errors */
export async function findToken(flags: TargetFlags, isPatient = false): Promise<string | undefined> {
  const node = resolveNode(flags);
  if (node.remembered !== undefined) return node.remembered.token;
  const asked = connect(node, (client) => client.notation(isPatient && node.home === null ? {} : BRIEFLY));
  if (node.home === null) return (await asked).token;
  return ((await unlessUnavailable(asked)) ?? (await localNetwork({ home: node.home.home })))?.token;
}

/** Nothing is sent with amounts that were read under another name. @throws NODE_ANSWER */
export async function requireSameToken(client: NodeClient): Promise<void> {
  const { token } = await client.notation();
  if (token === tokenName()) return;
  const fix = 'Run the command again, or `potoroo network use URL` if the network is remembered';
  throw new CodedError(
    'NODE_ANSWER',
    `${client.url} now calls its token ${token.slice(0, 8)}. Nothing was sent. ${fix}`,
  );
}

/** For a query, which still works behind a proxy that hides the node's health. @throws NODE_UNREACHABLE, NODE_TIMEOUT */
export async function learnTokenFromNode(client: NodeClient): Promise<void> {
  try {
    setTokenName((await client.notation()).token);
  } catch (error) {
    if (!(error instanceof CodedError) || hasCode(error, 'NODE_UNREACHABLE') || hasCode(error, 'NODE_TIMEOUT'))
      throw error;
  }
}

/** From --token, else from the home. @param networkId ignores a home of any other network */
export async function learnTokenOffline(flags: TargetFlags, networkId?: string): Promise<void> {
  const network = flags.token === undefined ? await unlessUnavailable(localNetwork(flags)) : null;
  setTokenName(
    network !== null && network.networkId === (networkId ?? network.networkId) ? network.token : flags.token,
  );
}

/** A home with only relay roles has no genesis file, so it asks their node. */
export async function learnTokenOfHome({ home, genesis }: HomeLayout): Promise<void> {
  await (existsSync(genesis) ? learnTokenOffline({ home }) : unlessUnavailable(learnTokenOfRoles(home)));
}

async function learnTokenOfRoles(home: string): Promise<void> {
  const { servicer, fisherman } = loadConfig(home);
  const urls = [servicer.node_url, fisherman.node_url].flat().filter(Boolean);
  if (urls.length > 0) await withClient(urls.join(), learnTokenFromNode, BRIEFLY);
}
