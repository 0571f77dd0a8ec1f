/** The configuration that servicers, gateways and fishermen have in common. */
import * as z from 'zod';

export const passwordFileSchema = z
  .string()
  .default('')
  .describe(
    "File that contains the key's password (mode 0600), relative to the home. Leave empty if the key is not encrypted.",
  );

export function metricsPortSchema(role: string) {
  const description = `TCP port of /metrics under \`potoroo ${role} start\`. 0 selects a free port. Inside a node, the ${role} uses the node's metrics port.`;
  return z.int().min(0).max(65_535).default(0).describe(description);
}

export function hasHttpScheme(url: string): boolean {
  return URL.canParse(url) && /^https?:$/.test(new URL(url).protocol);
}

/** The start parameters that all their actors have. */
export interface RoleStart {
  /** True if the actor runs inside a node, which keeps running if the actor cannot start. */
  readonly isBesideNode: boolean;
  /** File that contains the node's URL. Used if `node_url` is empty. */
  readonly nodeAddressFile: string;
  /** Directory of the keys. */
  readonly keys: string;
}
