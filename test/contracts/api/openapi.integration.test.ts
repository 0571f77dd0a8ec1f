import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { OTHER_FORM } from '#actors/pocket/rpc/io/openapi/open-responses.ts';
import type { Document, JsonSchema, Media } from '#actors/pocket/rpc/io/openapi/types.ts';
import { ALL_ROUTES } from '#actors/pocket/rpc/testing/check-response.ts';
import { dereference } from '#actors/pocket/rpc/testing/dereference.ts';
import { openapiReference } from '#scripts/docs/openapi.ts';
import { ROOT } from '#test/support/pages.ts';
import { fromLaterRelease } from './later-release.ts';

const document = JSON.parse(await openapiReference(ROOT)) as Document;
const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));
const resolved = dereference(document);

/** The document of exactly this release, which allows nothing that a later one may add. */
const closed = JSON.parse(JSON.stringify(document), (key, value) => {
  if (key === 'additionalProperties' && value === true) return false;
  if (key === 'anyOf') return value.filter(({ $ref }: JsonSchema) => !$ref?.endsWith(`/${OTHER_FORM.title}`));
  return value?.['x-extensible-enum'] ? { ...value, enum: value['x-extensible-enum'] } : value;
}) as Document;

function validatorOf({ components }: Document): (schema: JsonSchema, json: unknown, note: string) => void {
  const ajv = new Ajv2020({ strict: false, validateFormats: false, inlineRefs: false });
  ajv.addSchema({ components }, 'api');
  return (schema, json, note) => {
    const isValid = ajv.validate(JSON.parse(JSON.stringify(schema).replaceAll('"#/', '"api#/')), json);
    assert.ok(isValid, `${ajv.errorsText()}, in ${note}`);
  };
}

test('every route has its own operation ID, and every object a short name', () => {
  assert.equal(new Set(operations.map(({ operationId }) => operationId)).size, ALL_ROUTES.size);
  assert.doesNotMatch(JSON.stringify(document.paths), /"properties":/);
  for (const name of Object.keys(document.components.schemas)) assert.match(name, /^[A-Z][A-Za-z]{2,34}$/);
});

test('every request and response has an example that fits its schema', () => {
  const assertValid = validatorOf(closed);
  for (const { operationId, parameters = [], requestBody, responses } of operations) {
    const parts: Media[] = [
      ...parameters.filter(({ required, example }) => required || example !== undefined),
      ...(requestBody ? [requestBody.content['application/json']!] : []),
      ...Object.values(responses[200]!.content!),
    ];
    for (const { schema, example } of parts) assertValid(schema, example, `${operationId}. Run npm run docs:examples`);
  }
});

test('the document and the client accept the responses of a later release', () => {
  const assertValid = validatorOf(document);
  for (const [path, methods] of Object.entries(document.paths)) {
    const [method, { responses, summary }] = Object.entries(methods)[0]!;
    const [type, { schema, example }] = Object.entries(responses[200]!.content!)[0]!;
    const whole = resolved.paths[path]![method]!.responses[200]!.content![type]!.schema;
    const route = ALL_ROUTES.get(path.replace(/{(\w+)}/, ':$1'))!;
    for (const hasNewForms of [false, true]) {
      const later = fromLaterRelease(example, whole, hasNewForms);
      assertValid(schema, later, path);
      // Proofs and events have their own parsers.
      if (type === 'application/json' && !summary.includes('potoroo verify'))
        assert.ok(route.response.safeParse(later).success, path);
    }
  }
});

test('every response is open, and every request strict', () => {
  for (const { operationId, requestBody, responses } of Object.values(resolved.paths).flatMap((methods) =>
    Object.values(methods),
  )) {
    assert.doesNotMatch(
      JSON.stringify(responses),
      /"additionalProperties":false|"oneOf"|"enum":\[[^\]]*,/,
      operationId,
    );
    if (requestBody === undefined) continue;
    assert.equal(requestBody.content['application/json']!.schema.additionalProperties, false, operationId);
    assert.doesNotMatch(JSON.stringify(requestBody), /x-extensible-enum/, operationId);
  }
});

test('a client that takes the first form with all its required fields reads each message and record as itself', () => {
  const { Message, StateProof } = dereference(closed).components.schemas;
  const records = StateProof!.properties!.decoded!.anyOf![0]!;
  for (const forms of [Message!.anyOf!, records.anyOf!]) {
    for (const form of forms) {
      const fits = ({ required }: JsonSchema): boolean => required!.every((name) => name in form.properties!);
      const { properties } = forms.find(fits)!;
      assert.deepEqual(Object.keys(properties!), Object.keys(form.properties!));
    }
  }
});
