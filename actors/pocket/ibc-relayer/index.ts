import { type Behaviour, type Context, defineActor } from '../../../runtime/actor/actor.ts';
import { openResources } from '../../../runtime/actor/resources.ts';
import type { IbcRelayerConfig } from './config.ts';
import { Chains } from './io/chains.ts';
import { ibcRelayerMetrics } from './metrics.ts';
import { type IbcRelayerProtocol, ibcRelayerProtocol } from './protocol.ts';
import { completeLinks, Relayer } from './relayer.ts';

type RelayerContext = Context<IbcRelayerProtocol, IbcRelayerConfig>;

/** Needs no chain to be reachable. @throws IBC_LINK_MISSING, KEY_* */
async function open(context: RelayerContext): Promise<{ stop(): Promise<void> }> {
  const { config, clock, log } = context;
  const links = completeLinks(config);
  const chains = new Chains(config);
  await chains.unlock(links);
  const metrics = ibcRelayerMetrics(context.metrics, () => clock.now());
  const relayer = new Relayer(config, chains, { clock, log, metrics });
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

function start(context: RelayerContext): Behaviour<IbcRelayerProtocol, IbcRelayerConfig> {
  const { ready, stop } = openResources(context, false, () => open(context));
  return { tell: {}, ask: {}, ready, stop };
}

export default defineActor<IbcRelayerProtocol, IbcRelayerConfig>({
  protocol: ibcRelayerProtocol,
  uses: [],
  listens: [],
  start,
});
