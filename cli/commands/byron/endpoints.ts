import type { ByronConfig } from '../../../config/byron.ts';
import type { HomeLayout } from '../../../runtime/files/home-layout.ts';
import { type Endpoints, readPublishedUrl } from '../../process/run-files.ts';

/** The addresses that a running Byron node listens on. */
export function byronEndpoints({ metricsAddress }: HomeLayout, config: ByronConfig): Endpoints {
  const { network, listener, telemetry } = config;
  const { socket } = network;
  const address = readPublishedUrl(listener.address_file)?.replace('http://', '') ?? null;
  const metrics = readPublishedUrl(metricsAddress);
  const ekg = telemetry.ekg === undefined ? null : readPublishedUrl(telemetry.ekg.address_file);
  return {
    file: { address, socket: socket || null, metrics_url: metrics, ekg_url: ekg },
    line: `nodes ${address}, socket ${socket || 'off'}, metrics ${metrics ?? 'off'}`,
    text: [
      `other nodes  ${address}`,
      `programs     ${socket || 'off'}`,
      `metrics      ${metrics === null ? 'off' : `${metrics}/metrics`}`,
      ...(ekg === null ? [] : [`EKG          ${ekg}`]),
    ],
  };
}
