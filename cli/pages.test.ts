import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from 'commander';
import { commandLines, pages } from '#test/support/pages.ts';
import { program } from './program.ts';

/** Words as a shell splits them, up to what is not for the command. What the shell fills in becomes one word. */
function words(line: string): string[] {
  const own = line
    .replaceAll(/"?\$\((?:[^()]|\([^()]*\))*\)"?/g, 'X')
    .replace(/\s(?:#|[|&>]|2>).*$/, '')
    .replace(/\s{3,}\S.*$/, '');
  return [...own.matchAll(/"[^"]*"|'[^']*'|\S+/g)].map(([word]) => word).filter((word) => !/^(?:…|\.\.\.)$/.test(word));
}

/** What is wrong with a command line; null if it could be run. */
async function fault(line: string): Promise<string | null> {
  let rest = words(line).slice(1);
  let command: Command = await program(rest[0]);
  for (;;) {
    const next: Command | undefined = command.commands.find((one) => one.name() === rest[0]);
    if (!next) break;
    command = next;
    rest = rest.slice(1);
  }
  if (command.commands.length > 0 && command.registeredArguments.length === 0 && rest[0]?.match(/^[a-z]/)) {
    return `there is no command ${rest[0]}`;
  }
  // Pages have placeholders for values.
  for (const option of command.options) option.argParser((value: string) => value);
  const { operands, unknown } = command.parseOptions(rest);
  const wrong = unknown.find((word) => /^-/.test(word) && word !== '--help');
  if (wrong !== undefined) return `there is no option ${wrong}`;
  const takesMore = command.commands.length > 0 || command.registeredArguments.at(-1)?.variadic;
  return operands.length > command.registeredArguments.length && !takesMore ? `takes no ${operands.at(-1)}` : null;
}

/** Of an option without its value the parser itself complains. */
function faultOrError(line: string): Promise<string | null> {
  return fault(line).catch((error: Error) => error.message);
}

test('every command in the documentation exists and has the options shown', async () => {
  const lines = pages().flatMap((page) => commandLines(page).map((line) => ({ page, line })));
  assert.ok(lines.length > 60, `${lines.length} were found`);
  const faults: string[] = [];
  for (const { page, line } of lines) {
    const found = await faultOrError(line);
    if (found !== null) faults.push(`${page}: ${line}: ${found}`);
  }
  assert.deepEqual(faults, []);
});

test('a nonexistent command is detected', async () => {
  assert.equal(await fault('potoroo signer stats'), 'there is no command stats');
  assert.equal(await fault('bin/potoroo start --hom X'), 'there is no option --hom');
  assert.equal(await fault('potoroo validator stake "$A" 1 --wait > log &'), null);
});
