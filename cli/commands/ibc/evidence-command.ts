import * as z from 'zod';
import { submitEvidence } from '#api/routes/checkpoints.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { type QueryFlags, queryNode } from '../../client/query-node.ts';
import { withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { print, printJson } from '../../terminal/terminal.ts';

/** A header and a set of a thousand validators in hex, even in UTF-16. */
const MAX_FILE_BYTES = 4_000_000;

const fileSchema = z.object({ signed_header: z.string(), validator_set: z.string().optional() });

export function evidenceCommand(): Command {
  return withNode(new Command('evidence'))
    .description('Report a false checkpoint, so that the validators who signed it are slashed')
    .argument('<file>', 'JSON with signed_header and optionally validator_set, both CometBFT protobuf in hex')
    .jsonOption()
    .notes(`
Take the header from the client update that another chain received. Reporting needs no key and costs no fee. A running
relayer reports the false headers that it finds by itself.
`)
    .examples('potoroo ibc evidence forged-header.json')
    .action(async (path: string, flags: QueryFlags) => {
      const request = readEvidence(path);
      const response = await queryNode(flags, (client) => client.call(submitEvidence, request));
      const { results } = response;
      if (flags.json) printJson(response);
      else
        print(
          results.map(
            ({ address, hash, code, message }) => `${address}  ${code === 0 ? `submitted ${hash}` : message}`,
          ),
        );
      if (results.some(({ code }) => code === 0)) return;
      throw new CodedError('EVIDENCE_REFUSED', 'The node accepted none of the signatures as evidence.');
    });
}

/** @throws EVIDENCE_FILE_INVALID */
function readEvidence(path: string): z.infer<typeof fileSchema> {
  const file = { name: path, code: 'EVIDENCE_FILE_INVALID', maxBytes: MAX_FILE_BYTES };
  const parsed = fileSchema.safeParse(parseJson(readText(file), file));
  if (parsed.success) return parsed.data;
  throw new CodedError(
    file.code,
    `${path} must be a JSON object with signed_header, and optionally validator_set, in hex.`,
  );
}
