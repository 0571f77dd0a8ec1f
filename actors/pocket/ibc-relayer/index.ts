import * as z from 'zod';
import { type Behaviour, type Context, defineActor } from '#runtime/actor/actor.ts';
import { openResources } from '#runtime/actor/resources.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { checkLinks } from './check/check.ts';
import { CheckJob } from './check/check-job.ts';
import { type IbcRelayerConfig, type Substitute, substitutesSchema } from './config.ts';
import { Chains } from './io/chains.ts';
import { ibcRelayerMetrics } from './metrics.ts';
import { type IbcRelayerProtocol, ibcRelayerProtocol } from './protocol.ts';
import { completeLinks, linkedChains, Relayer } from './relayer.ts';

interface ActorConfig extends Omit<IbcRelayerConfig, 'substitutes'> {
  /** The path of ibc.json. */
  readonly file: string;
  /** The positions, among the complete links, of those that have not passed their checks. */
  readonly held: readonly number[];
}
type RelayerContext = Context<IbcRelayerProtocol, ActorConfig>;

const MAX_FILE_BYTES = 2 ** 20;
const fileSchema = z.object({ substitutes: substitutesSchema });

/** The only key of ibc.json that takes effect without a restart. @throws CONFIG_UNREADABLE, CONFIG_INVALID */
function readSubstitutes(name: string): Substitute[] {
  const file = { name, code: 'CONFIG_UNREADABLE', maxBytes: MAX_FILE_BYTES };
  const parsed = fileSchema.safeParse(parseJson(readText(file), file));
  if (parsed.success) return parsed.data.substitutes;
  throw new CodedError('CONFIG_INVALID', `${name}: ${z.prettifyError(parsed.error)}`);
}

/** Needs no chain to be reachable. @throws IBC_LINK_MISSING, KEY_* */
async function open(context: RelayerContext): Promise<{ stop(): Promise<void> }> {
  const { config, clock, log } = context;
  const links = completeLinks(config);
  const chains = new Chains(config, (code, message) => log.warn({ code }, message));
  await chains.unlock(linkedChains(config));
  const metrics = ibcRelayerMetrics(context.metrics, () => clock.now());
  const options = { clock, log, metrics };
  const held = config.held.map((i) => links[i]!);
  const checks = new CheckJob(held, (some) => checkLinks(chains, some), options);
  const relayerConfig = { ...config, checks, readSubstitutes: () => readSubstitutes(config.file) };
  const relayer = new Relayer(relayerConfig, chains, options);
  const running = relayer.run().catch((error: unknown) => context.fail(error));
  log.info({ links: links.length }, 'relaying');
  return {
    async stop() {
      relayer.stop();
      await chains.close();
      await running;
    },
  };
}

function start(context: RelayerContext): Behaviour<IbcRelayerProtocol, ActorConfig> {
  const { ready, stop } = openResources(context, false, () => open(context));
  return { tell: {}, ask: {}, ready, stop };
}

export default defineActor<IbcRelayerProtocol, ActorConfig>({
  protocol: ibcRelayerProtocol,
  uses: [],
  listens: [],
  start,
});
