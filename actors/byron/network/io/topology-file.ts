import { readParsed } from '#runtime/io/files/file.ts';
import type { NetworkStart } from '../config.ts';
import { readTopology, type Topology } from '../core/topology.ts';

const BYTES_MAX = 1_000_000;

/** @throws TOPOLOGY_INVALID, or the system's error about the path */
export function readTopologyFile({ network, nodeId }: Pick<NetworkStart, 'network' | 'nodeId'>): Topology {
  const { topology_file: name, port } = network;
  if (name === '') return { local: [], public: [] };
  const file = { name, code: 'TOPOLOGY_INVALID', maxBytes: BYTES_MAX };
  return readParsed(file, (text) => readTopology(text, { id: nodeId, port }));
}
