import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Command } from './command.ts';

test('surplus arguments are counted but not printed, because they may be secret', () => {
  const command = new Command('import')
    .argument('<name>')
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  assert.throws(() => command.parse(['alice', 'abandon', 'ability'], { from: 'user' }), {
    message: 'error: too many arguments. Expected 1 argument but got 3.',
  });
});
