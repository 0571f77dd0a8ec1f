/** The programs of the actor library's guides, as a user of either package compiles and runs them. */
import assert from 'node:assert/strict';
import { runProgram } from '#test/support/command.ts';
import { codeBlocks, readPage } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { COMPILER_OPTIONS, NODE_TYPES, type Project, TSC } from './project.ts';

const PROTOCOLS = 'docs/develop/actor-protocols.md';
const IMPORT = /'potoroo[/-]actors'/g;

const MISUSE = `
import { type ActorContext, type ActorSystem, defineActor, type Peer, supervise } from 'potoroo/actors';
import { counter } from './protocol.js';

export const emitted = (result: ReturnType<ActorContext<typeof counter>['emit']>): [boolean, void] => [result, result];
export const started = (): Promise<ActorSystem> => supervise([]);
export const own = (methods: Pick<ActorSystem, keyof ActorSystem & string>): ActorSystem => methods;
// @ts-expect-error the amount is a number
export const add = (peer: Peer<typeof counter>) => peer.ask('add', { amount: '1' });
// @ts-expect-error the request has no handler
export default defineActor({ protocol: counter, start: () => ({ tell: { reset() {} } }) });
`;
/** Each line that ends with a comment must cause that error, and nothing else may cause one. */
const SPAWN_MISUSE = `
import { control, type Keyed, type Remote, spawn, spawnKeyed, type SpawnKeyedOptions, type SpawnOptions } from 'potoroo/actors';
import type Counter from './counter.ts';
import type Quota from './quota.ts';

interface Text extends Uint8Array { decode(): string }
declare class Shop {
  buy(quotas: Keyed<Quota>, counter: Remote<Counter>): Promise<string | undefined>;
  read(): Text;
  list(): Generator<boolean, void>;
}

export async function use(url: string, options: SpawnOptions, keyedOptions: SpawnKeyedOptions) {
  const counter = await spawn<Counter>(url, options);
  const quotas = await spawnKeyed<Quota>(url, keyedOptions);
  const shop = await spawn<Shop>(url);
  const bought: string | undefined = await shop.buy(quotas, counter);
  const charged: boolean = await quotas.for(1n).charge(1);
  const items: AsyncIterable<boolean> = shop.list();
  const bytes: Uint8Array<ArrayBuffer> = await shop.read();
  await control(quotas).resize(control(counter).status().pool.pending);
  counter.count; // Property 'count' does not exist on type 'Spawned<Counter>'.
  counter.add('1'); // Argument of type 'string' is not assignable to parameter of type 'number'.
  quotas.for('ada').charge(); // Expected 1 arguments, but got 0.
  quotas.charge(1); // Property 'charge' does not exist on type 'SpawnedKeyed<Quota>'.
  (await shop.read()).decode(); // Property 'decode' does not exist on type 'Uint8Array<ArrayBuffer>'.
  spawn(url, { file: '' }); // Object literal may only specify known properties, and 'file' does not exist in type 'SpawnOptions'.
}
`;
const VITEST = `
import { supervise } from 'potoroo/actors';
import { expect, test, vi } from 'vitest';
import { counter } from './protocol.js';

vi.useFakeTimers();
${codeBlocks(PROTOCOLS, 'js').get('Testing on one thread')}
test('the counter restarts', async () => {
  const peer = system.peer(counter);
  expect(await peer.ask('add', { amount: 2 })).toStrictEqual({ count: 12 });
  await system.restartActor(counter);
  const reply = peer.ask('add', { amount: 1 });
  await system.stop();
  expect(await reply).toStrictEqual({ count: 11 });
}, 120_000);
`;

interface Example {
  /** Relative to the directory of all examples. */
  readonly file: string;
  readonly source: string;
  /** Undefined for a module that is not run by itself. */
  readonly output: string | undefined;
}

/** Each TypeScript block names its file in its first line. If the next block is text, that is what it prints. */
function readExamples(page: string, directory: string): Example[] {
  const blocks = [...readPage(page).matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  return blocks.flatMap(([, language, source], index) => {
    if (language !== 'ts') return [];
    const file = /^\/\/ (\S+\.ts)\n/.exec(source!)?.[1] ?? assert.fail(`this example names no file:\n${source}`);
    const [, nextLanguage, next] = blocks[index + 1] ?? [];
    const output = nextLanguage === 'text' ? next : undefined;
    assert.equal(output !== undefined, file.endsWith('main.ts'), `only a program has an output: ${file}`);
    return { file: `${directory}/${file}`, source: source!, output };
  });
}

/** Leaves the examples in `guide/spawn/` and `guide/protocols/`. @param library the name from which they import */
export async function checkActorsGuide({ directory, run, write, shellEnv }: Project, library: string): Promise<void> {
  const examples = [
    ...readExamples('docs/develop/actors.md', 'spawn'),
    ...readExamples('docs/reference/spawn.md', 'spawn'),
    ...readExamples(PROTOCOLS, 'protocols'),
  ];
  assert.equal(new Set(examples.map(({ file }) => file)).size, examples.length, 'two examples name the same file');
  const writeSource = (path: string, source: string): void => write(path, source.replaceAll(IMPORT, `'${library}'`));

  await step(`the guides' programs compile and run with ${library}, on this and the newest Node.js`, async () => {
    for (const { file, source } of examples) writeSource(`guide/${file}`, source);
    const compilerOptions = { ...COMPILER_OPTIONS, ...NODE_TYPES, rewriteRelativeImportExtensions: true };
    write('guide/tsconfig.json', JSON.stringify({ compilerOptions }));
    await run([process.execPath, TSC, '-p', 'guide']);
    const programs = examples.filter(({ output }) => output !== undefined);
    assert.notEqual(programs.length, 0);
    for (const { file, output } of programs) {
      // The guide of `spawn` relies on type stripping, and the other on the compiler.
      const path = `guide/${file.startsWith('spawn/') ? file : file.replace(/ts$/, 'js')}`;
      for (const node of [process.execPath, 'node']) assert.equal(await run([node, path], shellEnv), output, file);
    }
  });

  await step('its declarations need no other types, and refuse each mistake in one line', async () => {
    writeSource('guide/protocols/misuse.ts', MISUSE);
    writeSource('guide/spawn/misuse.ts', SPAWN_MISUSE);
    const compilerOptions = { ...COMPILER_OPTIONS, noEmit: true, allowImportingTsExtensions: true };
    write('guide/tsconfig.json', JSON.stringify({ compilerOptions, include: ['*/misuse.ts'] }));
    const { stdout } = await runProgram([process.execPath, TSC, '-p', 'guide', '--pretty', 'false'], {
      cwd: directory,
    });
    const expected = SPAWN_MISUSE.split('\n').flatMap((line, index) =>
      line.includes('; // ') ? `guide/spawn/misuse.ts:${index + 1} ${line.split('; // ')[1]}` : [],
    );
    const errors = stdout.replaceAll(/\((\d+),\d+\): error TS\d+:/g, ':$1');
    assert.deepEqual(errors.trimEnd().split('\n'), expected);
  });

  await step('their tests run under Vitest, uncompiled, in a worker thread and with fake timers', async () => {
    for (const { file, source } of [...examples, { file: 'protocols/counter.test.ts', source: VITEST }])
      writeSource(`guide-test/${file}`, source);
    // The default of 5 s is too short on a loaded machine.
    await run(['vitest', 'run', '--root', 'guide-test', '--pool', 'threads', '--testTimeout', '120000'], shellEnv);
  });
}
