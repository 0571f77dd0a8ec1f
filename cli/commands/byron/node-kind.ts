import type { ByronNode, ByronNodeOptions } from '../../../actors/nodes/byron.ts';
import { type ByronConfig, loadByronConfig } from '../../../config/byron.ts';
import { httpUrl } from '../../../runtime/http/listen.ts';
import type { NodeKind } from '../../process/node-process.ts';
import { readPublishedUrl } from '../../process/run-files.ts';

/** The Byron node kind. @param start passed in because actors/nodes/byron.ts is slow to load */
export function byronNode(start: (options: ByronNodeOptions) => Promise<ByronNode>): NodeKind<ByronConfig, ByronNode> {
  return {
    load: loadByronConfig,
    start,
    places({ metricsAddress }, { network: { host, port, socket } }) {
      const metrics = readPublishedUrl(metricsAddress);
      const address = new URL(httpUrl(host, port)).host;
      return {
        file: { address, socket: socket || null, metrics_url: metrics },
        line: `nodes ${address}, socket ${socket || 'off'}, metrics ${metrics ?? 'off'}`,
        text: [
          `other nodes  ${address}`,
          `programs     ${socket || 'off'}`,
          `metrics      ${metrics === null ? 'off' : `${metrics}/metrics`}`,
        ],
      };
    },
  };
}
