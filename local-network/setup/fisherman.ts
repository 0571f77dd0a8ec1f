import type { NodeConfigInput } from '#config/schema.ts';
import { CodedError } from '#runtime/errors.ts';
import type { LocalRelays } from '../files.ts';
import { OWN_SERVICE } from './relays.ts';

/** Sessions are seconds long, so a few samples in each are plenty. */
const SAMPLES_PER_SESSION = 2;

type FishermanSection = NonNullable<NodeConfigInput['fisherman']>;

/** Adds the services of `--sample`. @throws USAGE */
export function withSampled(relays: LocalRelays | undefined, ids: readonly string[] = []): LocalRelays | undefined {
  if (ids.length === 0) return relays;
  if (relays?.fisherman === undefined) throw new CodedError('USAGE', '--sample needs a network with a fisherman');
  const unknown = ids.find((id) => relays.services[id] === undefined);
  if (unknown !== undefined) throw new CodedError('USAGE', `--sample ${unknown} needs --service ${unknown}=URL`);
  const sampled = [...new Set([...relays.fisherman.sampled, ...ids])];
  return { ...relays, fisherman: { ...relays.fisherman, sampled } };
}

/** The fisherman section of the node that runs it. Of the `kept` settings, only the local gateway changes. */
export function fishermanConfig(
  relays: LocalRelays | undefined,
  node: number,
  kept: FishermanSection = {},
): Pick<NodeConfigInput, 'fisherman'> {
  if (relays?.fisherman?.node !== node) return {};
  const { address, port } = relays.gateway;
  const others = kept.gateways?.filter(({ application }) => application !== address) ?? [];
  const sampled = Object.fromEntries(relays.fisherman.sampled.map((id) => [id, { sampler: 'ethereum' as const }]));
  return {
    fisherman: {
      enabled: true,
      samples_per_session: SAMPLES_PER_SESSION,
      ...kept,
      gateways: [{ application: address, url: `http://127.0.0.1:${port}` }, ...others],
      services: { ...sampled, [OWN_SERVICE]: { sampler: 'pocket' }, ...kept.services },
    },
  };
}
