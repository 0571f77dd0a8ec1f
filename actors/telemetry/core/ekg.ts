/** A node of EKG's metric tree. A leaf has `type` (c counter, g gauge, l label) and `val`. */
export interface EkgTree {
  [name: string]: EkgTree | string | number;
}

const SAMPLE = /^(cardano_\w+)\{.*\} (\S+)$/gm;

/**
 * Converts the `cardano_` metrics of a Prometheus text to the JSON tree of cardano-node's EKG endpoint:
 * `cardano_node_metrics_epoch_int` becomes `cardano.node.metrics.epoch.int.val`.
 */
export function toEkgTree(exposition: string, nowMs: number): EkgTree {
  const root: EkgTree = { ekg: { server_timestamp_ms: { type: 'c', val: nowMs } } };
  for (const [, name = '', value = ''] of exposition.matchAll(SAMPLE)) {
    let node = root;
    for (const step of pathOf(name)) {
      node[step] ??= {};
      node = node[step] as EkgTree;
    }
    // EKG's gauges are integers, so fractions are labels.
    if (name.endsWith('_real')) Object.assign(node, { type: 'l', val: value });
    else Object.assign(node, { type: name.endsWith('_counter') ? 'c' : 'g', val: Number(value) });
  }
  return root;
}

/** The part of the tree at a URL path, such as `/cardano/node/metrics`. */
export function findEkgSubtree(root: EkgTree, path: string): EkgTree | undefined {
  let node = root;
  for (const step of path.split('/').filter(Boolean)) {
    const next = Object.hasOwn(node, step) ? node[step] : undefined;
    if (typeof next !== 'object') return undefined;
    node = next;
  }
  return node;
}

/** Prometheus names have an underscore for each dot, and also for the hyphens in the names of the forge's events. */
function pathOf(name: string): string[] {
  const steps = name.split('_');
  const event = steps.indexOf('Forge') + 1;
  return event === 0 ? steps : [...steps.slice(0, event), steps.slice(event, -1).join('-'), ...steps.slice(-1)];
}
