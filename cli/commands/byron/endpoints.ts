import type { ByronConfig } from '#config/byron.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { type Endpoints, readPublishedUrl } from '../../process/run-files.ts';

/** The addresses that a running Byron node listens on. */
export function byronEndpoints({ metricsAddress }: HomeLayout, config: ByronConfig): Endpoints {
  const { network, listener, telemetry, legacy } = config;
  const { socket } = network;
  const address = readAddress(listener.address_file);
  const legacyAddress = legacy?.listen === undefined ? null : readAddress(legacy.addressFile);
  const metrics = readPublishedUrl(metricsAddress);
  const ekg = telemetry.ekg === undefined ? null : readPublishedUrl(telemetry.ekg.address_file);
  return {
    file: { address, socket: socket || null, metrics_url: metrics, ekg_url: ekg, legacy_address: legacyAddress },
    line: `nodes ${address}, socket ${socket || 'off'}, metrics ${metrics ?? 'off'}${legacyAddress === null ? '' : `, old nodes ${legacyAddress}`}`,
    text: [
      `other nodes  ${address}`,
      ...(legacyAddress === null ? [] : [`old nodes    ${legacyAddress}`]),
      `programs     ${socket || 'off'}`,
      `metrics      ${metrics === null ? 'off' : `${metrics}/metrics`}`,
      ...(ekg === null ? [] : [`EKG          ${ekg}`]),
    ],
  };
}

function readAddress(file: string): string | null {
  return readPublishedUrl(file)?.replace('http://', '') ?? null;
}
