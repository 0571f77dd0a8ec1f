import { hasRule, RULES_SINCE } from '#chain/governance/versions.ts';
import { CodedError } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** For a command that reads state which earlier protocol versions lack. @throws TX_UNKNOWN_MESSAGE */
export async function requireRule(client: NodeClient, rule: keyof typeof RULES_SINCE): Promise<void> {
  const { protocolVersion } = await client.governance();
  if (hasRule(protocolVersion, rule)) return;
  const message = `this needs protocol version ${RULES_SINCE[rule]}, and the network has version ${protocolVersion}`;
  throw new CodedError('TX_UNKNOWN_MESSAGE', message);
}
