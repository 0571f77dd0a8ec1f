import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayConfigSchema } from './config.ts';

test("an application's name may be in any script, but has no control characters", () => {
  const isValid = (name: string): boolean =>
    gatewayConfigSchema.safeParse({ applications: [{ address: 'f'.repeat(40), name }] }).success;
  for (const name of ['', 'Zoë "Z"', 'شركة', '東'.repeat(64)]) assert.ok(isValid(name), name);
  for (const name of ['a\nb', '\x1b[2J', '\u202ea', '\ud800', 'a'.repeat(65)]) assert.ok(!isValid(name), name);
});
