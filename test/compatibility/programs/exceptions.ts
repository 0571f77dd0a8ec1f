/** Where this build breaks the last release's programs on purpose. See README.md. */
import { addressToBech32 } from '#sdk/client.ts';
import type { Edit } from './edits.ts';
import type { Exception } from './verdict.ts';

interface RemovedNames {
  /** A reference that scripts/docs/released-names.integration.test.ts compares. */
  readonly file: string;
  /** As that test prints them. */
  readonly names: readonly string[];
  /** Words of the step in CHANGELOG.md. */
  readonly step: string;
}

const UNIT = 'write `1000upokt` for `1000`';
const BECH32 = "Give a new account's address in Bech32";
const HAZARD = 'name the hazard with `--allow`, such as';
const FIELD_NAMES = 'Remove the ignored lists of field names';
const AWAIT_COMMIT = {
  suite: 'sdk/client/transactions/await-commit.test.ts',
  step: 'fallbacks for earlier nodes are gone',
};
const MOCK = { file: 'sdk/client/testing/scripted-node.ts', step: 'must send every field that 1.0.0 sends' };
/** The Bech32 form of the hex address that repeats this byte. */
const repeated = (byte: string): string => `'${addressToBech32(byte.repeat(20))}'`;

/** The changelog's steps, applied to the release's recipes, examples and tests, which must then pass. */
export const EDITS: readonly Edit[] = [
  { file: 'examples/README.md', from: '"$ALICE" 1000000 ', to: '"$ALICE" 1000000upokt ', step: UNIT },
  { file: 'examples/README.md', from: '--field address', to: '--field bech32', step: BECH32 },
  {
    file: 'test/manual/keys.ts',
    from: "'potoroo keys create --unencrypted --field address'",
    to: "'potoroo keys create --unencrypted --field bech32'",
    step: BECH32,
  },
  { file: 'test/manual/keys.ts', from: 'TO: to }', to: `TO: ${repeated('a3')} }`, step: BECH32 },
  { file: 'test/manual/holders.ts', from: "'ab'.repeat(20)", to: repeated('ab'), step: BECH32 },
  {
    file: 'test/manual/holders.ts',
    from: 'referendum --dry-run',
    to: 'referendum --dry-run --allow OWNER_CHANGE',
    step: HAZARD,
  },
  { file: 'test/manual/holders.ts', from: '"$VALIDATOR" 1\n', to: '"$VALIDATOR" 1upokt\n', step: UNIT },
  {
    file: 'test/manual/holders.ts',
    from: 'account send bob "$VALIDATOR"',
    to: 'account send --allow ADDRESS_OF_VALIDATOR bob "$VALIDATOR"',
    step: HAZARD,
  },
  { file: 'test/manual/sentries.ts', from: ' 20000000000 ', to: ' 20000000000upokt ', step: UNIT },
  {
    file: 'test/manual/sentries.ts',
    from: '"$VALIDATOR" 1 ',
    to: '"$VALIDATOR" 1upokt --allow ADDRESS_UNKNOWN ',
    step: UNIT,
  },
  { ...MOCK, from: 'reasons: [],', to: "reasons: [], block_time: '', network_id: 'test', address_prefix: 'poto'," },
  {
    ...MOCK,
    from: '...parties,',
    to: "...parties, timestamp_ms: 0, payments: resultCode ? [] : [{ from: 'ab', to: 'cd', amount: txMsg.message.amount, denom: 'upokt' }],",
  },
];

/** The release's tests that must fail, because they assert the very behaviour that was changed. */
export const EXCEPTIONS: readonly Exception[] = [
  { suite: 'types', test: 'runtime/library/supervise.test.ts', error: /\((39|4[0-4]),/, step: FIELD_NAMES },
  {
    suite: 'runtime/library/supervise.test.ts',
    test: 'a protocol keeps the field names that a program lists',
    error: /actual: \[ undefined, undefined, undefined/,
    step: FIELD_NAMES,
  },
  {
    ...AWAIT_COMMIT,
    test: 'is searched for in the blocks themselves if the nodes do not say what they searched',
    error: /outcome of transaction ab is unknown/,
  },
  {
    ...AWAIT_COMMIT,
    test: 'a wait ends although blocks keep coming, if a node lacks the index of a block that has the transaction',
    error: /outcome of transaction ab is unknown/,
  },
];

/** The commands, options, codes, metrics, keys and fields of the release that no longer exist. */
export const REMOVED_NAMES: readonly RemovedNames[] = [
  {
    file: 'docs/reference/errors.md',
    names: ['NETWORK_UNKNOWN', 'NODE_FAILED'],
    step: 'and `NODE_FAILED` no longer exist',
  },
  {
    file: 'docs/reference/metrics.md',
    names: ['potoroo_signer_remote_outdated gauge'],
    step: 'Remove the metric `potoroo_signer_remote_outdated`',
  },
];
