import { CodedError, unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { readAddressFormat } from '../text/display.ts';

/** Adds the fix to a NOT_OWNER refusal, if the signer is a member of the owner. Other errors are returned unchanged. */
export async function suggestOwningGroup(client: NodeClient, error: unknown, signer: string): Promise<unknown> {
  if (!(error instanceof CodedError)) return error;
  const owner = /NOT_OWNER: Only \w+, ([0-9a-f]{40})/.exec(error.message)?.[1];
  const group = owner === undefined ? null : await unlessUnavailable(client.group(owner));
  if (!group?.members.includes(signer)) return error;
  const fix = `You are a member of that group. To propose this, add --group ${(await readAddressFormat(client))(group.address)}`;
  return new CodedError(error.code, `${error.message.replace(/\.$/, '')}. ${fix}`, error.data);
}
