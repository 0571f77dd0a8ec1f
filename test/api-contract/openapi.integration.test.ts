import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { Document, JsonSchema, Media } from '../../actors/pocket/rpc/io/openapi/types.ts';
import { ALL_ROUTES } from '../../actors/pocket/rpc/testing/check-response.ts';
import { dereference } from '../../actors/pocket/rpc/testing/dereference.ts';
import { openapiReference } from '../../scripts/docs/openapi.ts';
import { ROOT } from '../support/pages.ts';

const document = JSON.parse(await openapiReference(join(ROOT, 'dist'))) as Document;
const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));

test('every route has its own operation ID, and every object a short name', () => {
  assert.equal(new Set(operations.map(({ operationId }) => operationId)).size, ALL_ROUTES.size);
  assert.doesNotMatch(JSON.stringify(document.paths), /"properties":/);
  for (const name of Object.keys(document.components.schemas)) assert.match(name, /^[A-Z][A-Za-z]{2,34}$/);
});

test('every request and response has an example that fits its schema', () => {
  const ajv = new Ajv2020({ strict: false, validateFormats: false, inlineRefs: false });
  ajv.addSchema({ components: document.components }, 'api');
  for (const { operationId, parameters = [], requestBody, responses } of operations) {
    const parts: Media[] = [
      ...parameters.filter(({ required, example }) => required || example !== undefined),
      ...(requestBody ? [requestBody.content['application/json']!] : []),
      ...Object.values(responses[200]!.content!),
    ];
    for (const { schema, example } of parts) {
      const isValid = ajv.validate(JSON.parse(JSON.stringify(schema).replaceAll('"#/', '"api#/')), example);
      assert.ok(isValid, `${operationId}: ${ajv.errorsText()}. Run npm run docs:examples`);
    }
  }
});

test('a client that takes the first form with all its required fields reads each message and record as itself', () => {
  const { Message, StateProof } = dereference(document).components.schemas;
  const records = StateProof!.properties!.decoded!.anyOf![0]!;
  for (const forms of [Message!.anyOf!, records.anyOf!]) {
    for (const form of forms) {
      const fits = ({ required }: JsonSchema): boolean => required!.every((name) => name in form.properties!);
      const { properties } = forms.find(fits)!;
      assert.deepEqual(Object.keys(properties!), Object.keys(form.properties!));
    }
  }
});
