import assert from 'node:assert/strict';
import { parseExposition } from '#load/observer/exposition.ts';
import { fetchText } from '#test/support/http.ts';

/** True if a node has both led and received a broadcast down the tree. @throws if it has counted a peer's violation */
export async function usesTree(metricsUrl: string): Promise<boolean> {
  const samples = parseExposition(await fetchText(`${metricsUrl}/metrics`));
  const named = (name: string) => samples.filter((one) => one.name === `potoroo_p2p_${name}_total` && one.value > 0);
  // Released nodes sometimes request blocks before their hello is accepted, and the metric does not name the peer.
  assert.deepEqual(
    named('violations').filter(({ labels }) => labels.reason !== 'sync_before_handshake'),
    [],
  );
  return named('tree_broadcasts').length > 0 && named('tree_bodies').length > 0;
}
