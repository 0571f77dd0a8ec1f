import type { FastifyInstance } from 'fastify';
import { checkRecipient } from '#api/routes/holders/recipient.ts';
import { hasGroupPrefix, readRecipient, UNCHECKED_HEX, withNetworkProblem } from '#api/text/recipient.ts';
import { orNull } from '#runtime/errors.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';

/** The review of a payment's recipient, for programs that do not have the client library. */
export function registerRecipientRoute(app: FastifyInstance, { queries, addressPrefix }: ApiContext): void {
  register(app, checkRecipient, async ({ text }) => {
    const recipient = readRecipient(text, addressPrefix);
    const { address, hasChecksum } = recipient;
    const height = await queries.tip();
    const group = hasGroupPrefix(address) ? await orNull(queries.group(address, height), 'GROUP_UNKNOWN') : null;
    const validator = await orNull(queries.actor('validator', address, height), 'ACTOR_NOT_FOUND');
    const { problem } = withNetworkProblem(recipient, {
      hasGroup: () => group !== null,
      isValidator: () => validator !== null && validator.output_addr !== address,
    });
    if (problem !== null) return { address, problem: problem.text };
    const isKnown = hasChecksum || (group ?? validator) !== null || (await queries.balanceAt(address, height)) > 0n;
    return { address, problem: isKnown ? null : UNCHECKED_HEX };
  });
}
