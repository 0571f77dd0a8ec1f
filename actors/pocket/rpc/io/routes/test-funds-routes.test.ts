import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import type { FastifyInstance } from 'fastify';
import { homeLayout } from '#config/home-layout.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import type { ApiContext } from '../context.ts';
import type { Submitter } from '../submitter.ts';
import { registerTestFundsRoute } from './test-funds-routes.ts';

const home = temporaryDirectory();

test("test funds need both a local network's ID and the key", (t) => {
  const hasRoute = (networkId: string): boolean => {
    const post = t.mock.fn();
    registerTestFundsRoute({ post } as unknown as FastifyInstance, { home, networkId } as ApiContext, {} as Submitter);
    return post.mock.callCount() > 0;
  };
  const networks = ['localnet-0123abcd', 'rehearsal-0123abcd', 'localnet', 'acme-1'];
  assert.deepEqual(networks.filter(hasRoute), []);
  writeFileSync(homeLayout(home).testFundsKey, '');
  assert.deepEqual(networks.filter(hasRoute), ['localnet-0123abcd']);
});
