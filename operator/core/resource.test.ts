import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as z from 'zod';
import { toHex } from '../../chain/encoding/hex.ts';
import { parseGenesis } from '../../chain/genesis/parse-genesis.ts';
import { newDevnetKey } from '../../config/devnet.ts';
import { parseConfig } from '../../config/load.ts';
import { exampleNetwork as network, type Schema, specSchema, statusSchema } from '../testing/example-network.ts';
import { renderGenesis } from './genesis.ts';
import { nodeConfig } from './objects.ts';
import { objectSchema, parsePod } from './parse-objects.ts';
import { podRevision } from './pod-template.ts';
import { networkSchema } from './resource.ts';
import { describeConditions } from './status.ts';
import { stall, wait } from './step.ts';

function pathsOf({ properties = {}, items }: Schema, prefix = ''): string[] {
  if (items !== undefined) return pathsOf(items, prefix);
  return Object.entries(properties).flatMap(([key, field]) => [prefix + key, ...pathsOf(field, `${prefix}${key}.`)]);
}

describe('the PotorooNetwork resource', () => {
  const [treasury, validator] = [newDevnetKey().address, newDevnetKey()];
  const genesisOf = (spec: object): string =>
    renderGenesis(network(spec), treasury, new Map([[1, validator.publicKey]]));

  test('has the same fields in the CRD as in the code, because the API server drops the others silently', () => {
    const { spec, status } = (z.toJSONSchema(networkSchema, { io: 'input' }) as Schema).properties!;
    const isInterpreted = (path: string): boolean => !/^(resources|tolerations)\./.test(path);
    assert.deepEqual(pathsOf(spec!).filter(isInterpreted).sort(), pathsOf(specSchema).filter(isInterpreted).sort());
    for (const field of ['journal', 'conditions']) {
      assert.deepEqual(pathsOf(status!.properties![field]!).sort(), pathsOf(statusSchema.properties[field]).sort());
    }
  });

  test('gives a genesis file whose validators the treasury controls, and a valid configuration', () => {
    const text = genesisOf({ genesis: { params: { validator_minimum_pause_blocks: 2 } } });
    const { networkId, validators, params } = parseGenesis(text);
    assert.deepEqual(
      [networkId, toHex(validators[0]!.output), validators[0]!.serviceUrl, params.get('acl_owner')],
      ['net', treasury, 'net-validator-1.ns.svc:42069', treasury],
    );
    assert.equal(params.get('validator_minimum_pause_blocks'), '2');
    assert.ok(Number(params.get('validator_maximum_missed_blocks')) > 1_000, 'an eviction would be slashed');
    const config = parseConfig(nodeConfig(network({}, { journal: { members: [{ id: 2 }] } })));
    assert.deepEqual(config.p2p.peers, ['/dns/net-validator-2.ns.svc/tcp/42069']);
  });

  test('names the field and the fix if it gives no valid genesis file', () => {
    const cases = [
      [{ genesis: { params: { blocks: 1 } } }, /^spec\.genesis\.params\.blocks is .*remove it/],
      [{ genesis: { params: { session_grace: 'soon' } } }, /^spec\.genesis\.params\.session_grace is .*whole number/],
      [{ stake: '5' }, /^spec\.stake is "5": set it to at least "15000000000"/],
    ] as const;
    for (const [spec, message] of cases)
      assert.throws(() => genesisOf(spec), { code: 'OPERATOR_SPEC_INVALID', message });
  });

  test('starts a rollout only for fields that change the pods', () => {
    const isRolledOut = (spec: object): boolean => podRevision(network(spec)) !== podRevision(network());
    const inert = [{ validators: 9 }, { stake: '1' }, { suspend: true }, { storage: { size: '1Ti' } }];
    const rolled = [
      { image: 'potoroo:2' },
      { env: { A: '1' } },
      { podAnnotations: { a: 'b' } },
      { resources: {} },
      { podLabels: { a: 'b' } },
      { priorityClassName: 'high' },
    ];
    assert.deepEqual([inert.some(isRolledOut), rolled.every(isRolledOut)], [false, true]);
  });

  test('keeps the transition time of a condition whose status has not changed', () => {
    const conditions = describeConditions(network(), true, wait('Pausing', 'a'), 'first');
    const later = describeConditions(network({}, { conditions }), true, stall('DoubleSigned', 'b'), 'second');
    assert.deepEqual(
      later.map(({ type, status, lastTransitionTime }) => `${type} ${status} ${lastTransitionTime}`),
      ['Ready False first', 'Progressing False second', 'Stalled True second', 'Available True first'],
    );
  });

  test('reports why a pod cannot run', () => {
    const metadata = { name: 'p', uid: 'u', resourceVersion: '1' };
    const problemOf = (status: object) =>
      parsePod(
        objectSchema.parse({ metadata: { ...metadata, creationTimestamp: 0 }, spec: { containers: [] }, status }),
      ).problem;
    const waiting = (reason: string) => [{ state: { waiting: { reason } } }];
    assert.equal(problemOf({}), undefined);
    assert.equal(
      problemOf({ conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] }),
      'Unschedulable',
    );
    assert.equal(
      problemOf({ initContainerStatuses: waiting('ImagePullBackOff'), containerStatuses: waiting('PodInitializing') }),
      'ImagePullBackOff',
    );
  });
});
