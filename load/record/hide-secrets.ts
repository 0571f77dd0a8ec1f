import { hideUrl, hideUrls } from '#runtime/logging/hide-urls.ts';
import type { Run } from './run.ts';

/** The record as it may be shared. A node's URL, and the host that names it, may have a provider's key. */
export function hideSecrets(run: Run): Run {
  const nodes = run.environment.nodes.map(({ name, url, version }) => ({
    name: hideHost(name),
    url: hideUrl(url),
    version: hideUrls(version),
  }));
  const steps = run.steps.map(({ usage, ...step }) => ({
    ...step,
    usage: usage && { ...usage, nodes: usage.nodes.map((node) => ({ ...node, name: hideHost(node.name) })) },
  }));
  return { ...run, environment: { ...run.environment, nodes }, steps };
}

/** Any other name, such as `node 1`, stays. */
function hideHost(name: string): string {
  return /^[\w.-]+(?::\d+)?$/.test(name) ? hideUrl(`http://${name}`).slice('http://'.length) : name;
}
