// @built: it reads the declarations
/** The steps for a new message type that no compiler checks. See "A message type" in docs/internals/architecture.md. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { messageFormats } from '#actors/pocket/persistence/io/schema/message-formats.ts';
import { program } from '#cli/program.ts';
import { hasRule } from '../../governance/versions.ts';
import { messageTypes } from '../message-codecs.ts';
import type { Message } from '../messages.ts';

/** The number of message types in the last released protocol version. */
const RELEASED = { version: 6, types: 40 };

/** A command that sends each type. Null if only a node, a miner or a fisherman does. */
const COMMANDS: Readonly<Record<Message['type'], string | null>> = {
  'utility.MessageSend': 'account send',
  'utility.MessageVoucherSend': 'account send',
  'utility.MessageBatch': 'tx batch',
  'utility.MessageStake': 'validator stake',
  'utility.MessageEditStake': 'validator edit',
  'utility.MessageUnstake': 'validator unstake',
  'utility.MessagePause': 'validator pause',
  'utility.MessageUnpause': 'validator unpause',
  'utility.MessageValidatorProfile': 'validator profile',
  'utility.MessageStakeDelegate': 'stake delegate',
  'utility.MessageStakeUndelegate': 'stake undelegate',
  'utility.MessageStakeRedelegate': 'stake redelegate',
  'utility.MessageStakeWithdraw': 'stake withdraw',
  'utility.MessageReferendumSubmit': 'referendum submit',
  'utility.MessageReferendumVote': 'referendum vote',
  'utility.MessageReferendumExecute': 'referendum execute',
  'utility.MessageChangeParameter': 'governance change-parameter',
  'utility.MessageOwners': 'governance set-owners',
  'utility.MessageUpgrade': 'governance upgrade',
  'utility.MessageFeature': 'governance feature',
  'utility.MessageDaoTreasury': 'governance dao-send',
  'utility.MessageRateLimit': 'governance set-rate-limit',
  'utility.MessageGroupCreate': 'group create',
  'utility.MessageGroupUpdate': 'group propose',
  'utility.MessageGroupPropose': 'group propose',
  'utility.MessageGroupApprove': 'group approve',
  'utility.MessageGroupRevoke': 'group revoke',
  'utility.MessageGroupExecute': 'group execute',
  'utility.MessageIbc': 'ibc recover',
  'utility.MessageTransfer': 'ibc transfer',
  'utility.MessageDelegate': 'application delegate',
  'utility.MessageUndelegate': 'application undelegate',
  'utility.MessageService': 'service add',
  'utility.MessageRevenueShare': 'servicer revenue-share',
  'utility.MessageClaim': null,
  'utility.MessageProof': null,
  'utility.MessageReport': null,
  'utility.MessageReportProof': null,
  'utility.MessageDoubleSign': null,
  'utility.MessageFalseCheckpoint': null,
};

/** Fails for each type that none of the files names. @param patternOf gets a name such as `Send` */
function assertNamed(types: string[], directory: string, files: RegExp, patternOf: (name: string) => string): void {
  const text = readdirSync(directory)
    .filter((file) => files.test(file))
    .map((file) => readFileSync(join(directory, file), 'utf8'))
    .join('\n');
  const missing = types.filter((type) => !new RegExp(patternOf(type.replace('utility.Message', ''))).test(text));
  assert.deepEqual(missing, [], `${missing} is missing from ${directory}`);
}

test('a released protocol version gains no message type, on which its nodes would fork', () => {
  const valid = messageTypes(
    ({ requires }) => typeof requires === 'string' || hasRule(RELEASED.version, requires.rule),
  );
  assert.equal(valid.length, RELEASED.types, 'a new type must require a rule of a later version');
});

test('SQL can decode every message type', () => {
  const formats = messageFormats();
  for (const type of messageTypes()) assert.ok(formats[type], `add the .proto file of ${type} to message-formats.ts`);
});

test('the client has a builder for every message type that is signed', () => {
  const signed = messageTypes(({ kind }) => kind !== 'evidence');
  assertNamed(signed, 'sdk/client/transactions', /messages\.ts$/, (name) => `'utility.Message${name}'`);
});

test('the command of every message type exists', async () => {
  for (const line of Object.values(COMMANDS).filter((one) => one !== null)) {
    const words = line.split(' ');
    let command = await program(words[0]);
    for (const word of words)
      command = command.commands.find((one) => one.name() === word) ?? assert.fail(`there is no command ${line}`);
  }
});

test('the specification and the reference name every message type', () => {
  assertNamed(messageTypes(), 'docs/protocol', /\.md$/, (name) => `\\bMessage${name}\\b|\\| \`${name}\`|, \`${name}\``);
  assertNamed(messageTypes(), 'docs/reference', /^transactions\.md$/, (name) => `\`Message${name}\``);
});

test("the client's declarations, which include the rows, name no package", () => {
  const files = readdirSync('dist/types', { recursive: true, encoding: 'utf8' }).filter((one) => one.endsWith('.d.ts'));
  assert.ok(files.some((file) => file.endsWith('traits.d.ts')));
  const naming = files.filter((file) =>
    /(from |import\()['"][^.#]/.test(readFileSync(join('dist/types', file), 'utf8')),
  );
  assert.deepEqual(naming, [], 'an export of a row file has a type from row.ts or gen/. Annotate it');
});
