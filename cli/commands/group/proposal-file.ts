import * as z from 'zod';
import { MAX_TX_WINDOW_BLOCKS, offlineLifetime } from '#api/client/lifetime.ts';
import { getProposal } from '#api/routes/governance/groups.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeMessage, messageJson } from '#chain/transactions/message-codecs.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { toProposal } from '#sdk/client/queries/results.ts';
import type { Proposal } from '#sdk/client/queries/types.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** Far above the largest proposal. */
const MAX_FILE_BYTES = 2 ** 20;

/** What a machine without a network needs to approve a proposal. `group show GROUP ID --json` prints it. */
interface ProposalFile {
  readonly proposal: Proposal;
  readonly networkId: string;
  /** The latest height when it was written. */
  readonly height: bigint;
  /** The default lifetime of an approval. */
  readonly validForBlocks: number;
  /** The default maximum fee of an approval at that height. */
  readonly maxFee: bigint | undefined;
}

const chainSchema = z.object({
  network_id: z.string().min(1),
  height: z.int().min(0),
  valid_for_blocks: z.int().min(1).max(MAX_TX_WINDOW_BLOCKS).default(offlineLifetime({})),
  max_fee: z
    .string()
    .regex(/^[1-9]\d{0,19}$/)
    .transform(BigInt)
    .optional(),
});

/** @throws PROPOSAL_UNKNOWN */
export async function readProposal(client: NodeClient, group: string, id: bigint, height?: number): Promise<Proposal> {
  const proposal = await client.proposal(group, id, { height });
  if (proposal !== null) return proposal;
  const text = `the group ${group} has no open proposal ${id}. List the open ones with \`potoroo group show\``;
  throw new CodedError('PROPOSAL_UNKNOWN', text);
}

/** A proposal with the fields of the API. */
export function proposalJson(proposal: Proposal): object {
  const { group, id, proposer, message, approvals, executableHeight, lastHeight } = proposal;
  return {
    group,
    id,
    proposer,
    message_type: message.type,
    message: messageJson(message),
    message_bytes: toHex(encodeMessage(message)),
    approvals,
    executable_height: executableHeight,
    last_height: lastHeight,
  };
}

export function proposalFileJson({ proposal, networkId, height, validForBlocks, maxFee }: ProposalFile): object {
  const lifetime = validForBlocks !== offlineLifetime({}) && { valid_for_blocks: validForBlocks };
  return { ...proposalJson(proposal), network_id: networkId, height, ...lifetime, max_fee: maxFee?.toString() };
}

/** It decodes `message_bytes`, and ignores the readable `message`. @throws TX_*, FILE_UNUSABLE */
export function readProposalFile(name: string): ProposalFile {
  const file = { name, code: 'TX_FILE_INVALID', maxBytes: MAX_FILE_BYTES };
  const json = parseJson(readText(file), file);
  const proposal = getProposal.response.omit({ message: true }).safeParse(json).data;
  const chain = chainSchema.safeParse(json).data;
  if (proposal !== undefined && chain !== undefined) {
    return {
      proposal: toProposal(proposal),
      networkId: chain.network_id,
      height: BigInt(chain.height),
      validForBlocks: chain.valid_for_blocks,
      maxFee: chain.max_fee,
    };
  }
  throw new CodedError(
    'TX_FILE_INVALID',
    `${name} is not a proposal. Write it with \`potoroo group show GROUP ID --json\``,
  );
}
