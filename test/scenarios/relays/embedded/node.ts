import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Fixture, startBackend } from '#test/support/relays/fixture.ts';
import { ALL_PROVED, RelayChain } from '../relay-chain.ts';

/** Steps with many relays have a service each, because a service's difficulty follows its traffic. */
export const [RELAYED_SERVICE, MINED_SERVICE] = ['0022', '0023'];
export const TARGET_RELAYS = 100;
export const PRICE_PARAMETER = 'compute_units_to_tokens_multiplier';
export const FIRST_PRICE_UPOKT = 1_000;

/** One node that also runs three servicers, a gateway and a fisherman. The fisherman takes no samples yet. */
export async function startRelayNode(fixture: Fixture): Promise<RelayChain> {
  const backendUrl = await startBackend(fixture, (request, response) => {
    request.resume();
    response.setHeader('content-type', 'application/json').end('{"jsonrpc":"2.0","id":1,"result":"0x1"}');
  });
  const services = { [RELAYED_SERVICE]: backendUrl, [MINED_SERVICE]: backendUrl };
  const gateway = { services: { [RELAYED_SERVICE]: { track_chain: true }, [MINED_SERVICE]: { track_chain: true } } };
  const chain = await RelayChain.start(
    fixture,
    { mode: 'process', relays: true, services, config: { gateway, fisherman: { samples_per_session: 0 } } },
    {
      ...ALL_PROVED,
      [PRICE_PARAMETER]: String(FIRST_PRICE_UPOKT),
      compute_unit_cost_granularity: '1',
      target_num_relays: String(TARGET_RELAYS),
    },
  );
  await chain.waitForRoles();
  return chain;
}

export function gatewayUrl({ network }: RelayChain): string {
  return `http://127.0.0.1:${network.status.relays!.gateway.port}`;
}

/** The key file of the application. */
export function applicationKey({ network }: RelayChain): string {
  const { gatewayKeys } = network.home(1);
  return join(gatewayKeys, readdirSync(gatewayKeys)[0]!);
}
