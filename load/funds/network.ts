import { DEFAULT_TIMING } from '#api/client/lifetime.ts';
import { getVersion } from '#api/routes/node.ts';
import { PROTOCOL_VERSION } from '#chain/governance/protocol-state.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import type { Actor } from '#sdk/client/queries/types.ts';
import { fetchNetworkId, numericParams } from '#sdk/client/transactions/prepare.ts';
import { waitUntilReady } from '#sdk/client/transactions/readiness.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import type { Environment } from '../record/run.ts';

/** What a run must know of a network before it spends anything. */
export interface Network {
  /** They may have a login. Those in `nodes` have none, but may have a key in their path. */
  readonly urls: readonly string[];
  readonly nodes: Environment['nodes'];
  readonly id: string;
  readonly protocolVersion: number;
  readonly blockIntervalMs: number;
  readonly txWindowBlocks: number;
  readonly token: string;
  /** Those with voting power. */
  readonly validators: readonly Actor[];
  readonly params: ReadonlyMap<string, string>;
  readonly stateBytes: number;
}

/** Every URL must respond, be in sync and belong to one network. @throws NODE_SYNCING, NODE_WRONG_NETWORK, NODE_* */
export async function readNetwork(urls: readonly string[]): Promise<Network> {
  const nodes = await Promise.all(urls.map((url) => withClient(url, readNode)));
  const { id, node: first } = nodes[0]!;
  const other = nodes.find((one) => one.id !== id);
  if (other !== undefined) {
    const problem = `${first.url} belongs to the network ${id}, but ${other.node.url} to ${other.id}`;
    throw new CodedError('NODE_WRONG_NETWORK', `${problem}. Pass the nodes of one network`);
  }
  return withClient(urls[0]!, async (client) => {
    const [health, { protocolVersion }] = await Promise.all([client.health(), client.governance()]);
    return {
      urls,
      nodes: nodes.map(({ node }) => node),
      id,
      protocolVersion,
      blockIntervalMs: health.blockIntervalMs ?? DEFAULT_TIMING.blockIntervalMs,
      txWindowBlocks: health.txWindowBlocks ?? DEFAULT_TIMING.txWindowBlocks,
      token: (await client.notation()).token,
      validators: (await client.actors('validator')).filter(({ votingPower }) => votingPower !== 0n),
      params: new Map([...numericParams(await client.params()), [PROTOCOL_VERSION, String(protocolVersion)]]),
      stateBytes: health.stateSize?.bytes ?? 0,
    };
  });
}

async function readNode(client: NodeClient): Promise<{ id: string; node: Environment['nodes'][number] }> {
  await waitUntilReady(client).catch((error: unknown) => {
    if (!hasCode(error, 'ROUTE_NOT_FOUND')) throw error;
    throw new CodedError('NODE_ANSWER', `${client.url} is not the API of a node. Check --node`, {}, { cause: error });
  });
  const version = (await client.get(getVersion.path)).trim();
  return { id: await fetchNetworkId(client), node: { name: new URL(client.url).host, url: client.url, version } };
}
