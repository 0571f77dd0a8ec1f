/** Generates a Go client with openapi-generator's defaults, and decodes the examples of this and a later release. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Document } from '#actors/pocket/rpc/io/openapi/types.ts';
import { dereference } from '#actors/pocket/rpc/testing/dereference.ts';
import { toPascalCase } from '#api/routes/route.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { openapiReference } from '#scripts/docs/openapi.ts';
import { ROOT } from '#test/support/pages.ts';
import { installPython } from '#test/support/python.ts';
import { fromLaterRelease } from '../later-release.ts';

const SOURCES = join(ROOT, 'test/contracts/api/go-client');
const FIND_JAR = "import importlib.resources as r; print(r.files('openapi_generator_cli') / 'openapi-generator.jar')";
const ONLY_CODE = 'apiTests=false,modelTests=false,apiDocs=false,modelDocs=false';

const cwd = temporaryDirectory();
const run = (program: string, ...parameters: string[]) => execFileSync(program, parameters, { cwd, stdio: 'inherit' });

const text = await openapiReference(ROOT);
const { paths } = dereference(JSON.parse(text) as Document);
const operations = Object.values(paths).flatMap((methods) => Object.values(methods));
const cases = operations.flatMap(({ operationId, responses }) => {
  const { schema, example } = Object.values(responses[200]!.content!)[0]!;
  if (typeof example !== 'object') return [];
  const operation = toPascalCase(operationId);
  return [
    { operation, release: 'current', response: example },
    { operation, release: 'new fields and values', response: fromLaterRelease(example, schema, false) },
    { operation, release: 'new forms', response: fromLaterRelease(example, schema, true) },
  ];
});
writeFileSync(join(cwd, 'openapi.json'), text);
writeFileSync(join(cwd, 'cases.json'), JSON.stringify(cases));
copyFileSync(join(SOURCES, 'decode_test.go'), join(cwd, 'decode_test.go'));

const python = installPython('openapi-generator', join(SOURCES, 'requirements.txt'));
const jar = execFileSync(python, ['-c', FIND_JAR], { encoding: 'utf8' }).trim();
const java = ['-XX:TieredStopAtLevel=1', '-Dlog.level=error', '-jar', jar];
run('java', ...java, 'generate', '-i', 'openapi.json', '-g', 'go', '--global-property', ONLY_CODE);
run('go', 'mod', 'tidy');
run('go', 'test', '-vet=off', '.');
console.log(`The Go client decoded ${cases.length} responses.`);
