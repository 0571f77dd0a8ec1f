import { Option } from 'commander';
import type { Chains } from '#actors/pocket/ibc-relayer/io/chains.ts';
import { LightClient } from '#actors/pocket/ibc-relayer/light-client.ts';
import { createClient, createSubstitute, periodsFor } from '#actors/pocket/ibc-relayer/linker.ts';
import { type IbcConfig, updateIbcConfig } from '#config/ibc.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { Command } from '../../command.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { withChains } from './link.ts';
import { type ConfigFlags, type PeriodFlags, parseClientId, withConfig, withPeriods } from './options.ts';

export function createClientCommand(): Command {
  const like = new Option(
    '--like <client>',
    'copy the parameters of the client that this one is to replace (default on a Cosmos chain: that of its link)',
  );
  return withPeriods(
    withConfig(new Command('create-client')),
    "the client's unbonding period (default: the chain's own)",
  )
    .description('Create a client without a connection, as the substitute for an expired or frozen one')
    .argument('<host>', 'name of the chain that gets the client')
    .argument('<chain>', 'name of the chain that the client follows')
    .addOption(like.argParser(parseClientId).conflicts(['unbondingPeriod', 'maxClockDrift']))
    .notes(`
A Cosmos chain accepts only a substitute with the parameters of the old client, which --like copies. The new client is added to
\`substitutes\` in ibc.json, and a running relayer keeps it alive.
`)
    .examples(
      'potoroo ibc create-client hub pocket --like 07-tendermint-12',
      'potoroo ibc create-client pocket consumer --unbonding-period 20d',
    )
    .action(async (hostName: string, sourceName: string, flags: ConfigFlags & PeriodFlags & { like?: string }) => {
      if (hostName === sourceName) throw usageError('a client follows another chain than its host');
      const client = await withChains(flags.config, async (chains, config) => {
        const [host, source] = [chains.get(hostName), chains.get(sourceName)];
        const hasOwnPeriods = (flags.unbondingPeriod ?? flags.maxClockDrift) !== undefined;
        const old = flags.like ?? (hasOwnPeriods ? undefined : findClientToCopy(config, hostName, sourceName));
        if (old !== undefined) return createSubstitute(new LightClient(host, source, old), flags.trustingPeriod);
        const periods = await periodsFor(source, flags.trustingPeriod, {
          unbondingNs: flags.unbondingPeriod,
          clockDriftNs: flags.maxClockDrift,
        });
        return createClient(host, source, periods);
      });
      if (flags.json) printJson({ client });
      else print(client);
      const substitute = { chain: hostName, client, follows: sourceName };
      try {
        updateIbcConfig(flags.config, (content) => ({
          ...content,
          substitutes: [...(content.substitutes ?? []), substitute],
        }));
      } catch (error) {
        note(`warning: add ${JSON.stringify(substitute)} to substitutes yourself: ${toErrorRecord(error).message}`);
      }
    });
}

/** A Cosmos chain compares a substitute with the old client only after its vote. @throws USAGE */
function findClientToCopy({ chains, links }: IbcConfig, host: string, source: string): string | undefined {
  if (chains[host]?.type !== 'cosmos') return undefined;
  const ends = links.flatMap(({ a, b }) => (b.chain === source ? [a] : a.chain === source ? [b] : []));
  const clients = [...new Set(ends.flatMap(({ chain, client }) => (chain === host && client) || []))];
  if (clients.length > 1) throw usageError(`pass --like with the client to replace: ${clients.join(' or ')}`);
  return clients[0];
}

export function updateClientCommand(): Command {
  return withConfig(new Command('update-client'))
    .description('Update one client to the latest header of the chain that it follows')
    .argument('<host>', 'name of the chain that has the client')
    .argument('<client>', 'ID of the client', parseClientId)
    .examples('potoroo ibc update-client hub 07-tendermint-12')
    .action(async (hostName: string, client: string, flags: ConfigFlags) => {
      const height = await withChains(flags.config, async (chains, config) => {
        const source = await findSource(chains, config, hostName, client);
        return new LightClient(chains.get(hostName), chains.get(source), client).update();
      });
      if (flags.json) printJson({ client, height: String(height) });
      else print(`${client} on ${hostName} is at height ${height}.`);
    });
}

/** The name of the chain that a client follows: as ibc.json says, or else by its chain ID. @throws IBC_CHAIN_UNKNOWN */
async function findSource(chains: Chains, config: IbcConfig, hostName: string, client: string): Promise<string> {
  const linked = config.links.flatMap(({ a, b }) => [
    { ...a, follows: b.chain },
    { ...b, follows: a.chain },
  ]);
  const listed = [...linked, ...config.substitutes].find((one) => one.chain === hostName && one.client === client);
  if (listed !== undefined) return listed.follows;
  const host = chains.get(hostName);
  const { chainId } = (await new LightClient(host, host, client).load()).state;
  for (const name of Object.keys(config.chains)) {
    const head = await chains
      .get(name)
      .head()
      .catch(() => null);
    if (head?.chainId === chainId) return name;
  }
  const problem = `${client} follows ${chainId}, and no reachable chain of ibc.json has that ID`;
  throw new CodedError('IBC_CHAIN_UNKNOWN', `${problem}. Add it with \`potoroo ibc add-chain\`.`);
}
