import { decodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Proven, verifyStateProof } from '#chain/proofs/state-proof.ts';
import { keyText, stateValueJson } from '#chain/proofs/state-proof-json.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { followAndVerify } from '#sdk/client/follow-validators.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { readProof, resolveTrust, type TrustFlags, verifyWithAdvice } from '../../client/trust.ts';
import { Command } from '../../command.ts';
import { print, printJson } from '../../terminal/terminal.ts';

interface Flags extends TrustFlags {
  node?: string;
  json: boolean;
}

export function verifyCommand(): Command {
  return new Command('verify')
    .description('Verify a state proof offline; exits with 0 only if it is valid')
    .argument('<proof>', 'file with the response of a /v1/proof route; - reads standard input')
    .option('--genesis <file>', 'trust the validator set in this genesis file')
    .option('--trusted-header <file>', 'trust the header in this previously verified proof')
    .option('--trusted-hash <hash>', 'trust this hash for the block of the proof')
    .option('--validators-hash <hash>', 'trust the validator set with this hash (val_set_hash in headers)')
    .option('--network-id <id>', 'with --validators-hash: require this network ID')
    .option('--node <url>', 'fetch the changes of the validator set from this node, which is not trusted')
    .jsonOption()
    .addHelpText(
      'after',
      `
Specify exactly one root of trust, and get it from a different source than the proof. The command checks
that the trusted validators signed the header, that the trie roots match its state hash, and that the trie
contains the value (or no value) at the key.

If the validator set has changed since the root of trust, pass --node: the command then verifies each header
that changed it. Without a node, get the block hash from a source that you trust.

Examples:
  $ potoroo verify proof.json --genesis genesis.json
  $ potoroo verify proof.json --genesis genesis.json --node http://127.0.0.1:50832
  $ potoroo verify later.json --trusted-header proof.json
  $ potoroo verify - --trusted-hash 3fb2a0c95d18e7764a0d1c2b3a495867768594a3b2c1d0e9f8a7b6c5d4e3f201 --json < proof.json

With --json, an invalid proof prints {"verified":false,"code":...,"message":...}.

Get a proof from a node:
  $ curl -s http://127.0.0.1:50832/v1/proof/account -H 'content-type: application/json' \\
      -d '{"address": "0554f492a74730076d738a63bf7a4a8e581dbc15"}' > proof.json
`,
    )
    .action(verify);
}

async function verify(file: string, flags: Flags): Promise<void> {
  try {
    const trust = await resolveTrust(flags);
    const proof = await readProof(file);
    const { height } = decodeHeader(proof.header);
    const proven =
      flags.node === undefined
        ? verifyWithAdvice(height, trust, flags, () => verifyStateProof(proof, trust))
        : await withClient(flags.node, (node) => followAndVerify(node, proof, trust));
    if (flags.json) printJson({ verified: true, ...fieldsOf(proven) });
    else show(proven);
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    if (flags.json) printJson({ verified: false, code, message });
    throw error;
  }
}

function fieldsOf({ tree, key, value, header }: Proven) {
  return {
    network_id: header.header.networkId,
    height: header.header.height,
    time: new Date(Number(header.header.timestamp_ms)).toISOString(),
    block_hash: toHex(header.hash),
    state_hash: toHex(header.header.stateHash),
    tree,
    key: keyText(tree, key),
    decoded: value === null ? null : stateValueJson(value),
  };
}

function show(proven: Proven): void {
  const { decoded, ...rest } = fieldsOf(proven);
  const values = Object.entries(decoded ?? { value: 'absent' });
  // A parameter has a height of its own, that of its last change.
  const named = values.map(([name, value]) => [Object.hasOwn(rest, name) ? `value ${name}` : name, value] as const);
  for (const [name, value] of [...Object.entries(rest), ...named]) print(`${name.padEnd(17)}  ${formatValue(value)}`);
  print('verified           the proof is valid');
}

/** Objects, such as the leaders of an epoch, are shown as JSON. */
function formatValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatValue).join();
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}
