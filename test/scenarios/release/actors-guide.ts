/** The programs of the actor library's guide, as a user of either package compiles and runs them. */
import assert from 'node:assert/strict';
import { codeBlocks, readPage } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { COMPILER_OPTIONS, NODE_TYPES, type Project, TSC } from './project.ts';

const GUIDE = 'docs/develop/actors.md';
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
const VITEST = `
import { supervise } from 'potoroo/actors';
import { expect, test, vi } from 'vitest';
import { counter } from './protocol.js';

vi.useFakeTimers();
${codeBlocks(GUIDE, 'js').get('Testing on one thread')}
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
  readonly file: string;
  readonly source: string;
  /** Undefined for a module that is not run by itself. */
  readonly output: string | undefined;
}

/** Each TypeScript block names its file in its first line. If the next block is text, that is what it prints. */
function readExamples(): Example[] {
  const blocks = [...readPage(GUIDE).matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  const examples = blocks.flatMap(([, language, source], index) => {
    if (language !== 'ts') return [];
    const file = /^\/\/ (\S+\.ts)\n/.exec(source!)?.[1] ?? assert.fail(`this example names no file:\n${source}`);
    const [, nextLanguage, next] = blocks[index + 1] ?? [];
    const output = nextLanguage === 'text' ? next : undefined;
    assert.equal(output !== undefined, source!.includes('supervise('), `only a program has an output: ${file}`);
    return { file, source: source!, output };
  });
  assert.equal(new Set(examples.map(({ file }) => file)).size, examples.length, 'two examples name the same file');
  return examples;
}

/** @param library the name from which the programs import */
export async function checkActorsGuide({ run, write, shellEnv }: Project, library: string): Promise<void> {
  const examples = readExamples();
  const writeSource = (path: string, source: string): void => write(path, source.replaceAll(IMPORT, `'${library}'`));

  await step(`the guide's programs compile and run with ${library}, on this and the newest Node.js`, async () => {
    for (const { file, source } of examples) writeSource(`guide/${file}`, source);
    write('guide/tsconfig.json', JSON.stringify({ compilerOptions: { ...COMPILER_OPTIONS, ...NODE_TYPES } }));
    await run([process.execPath, TSC, '-p', 'guide']);
    const programs = examples.filter(({ output }) => output !== undefined);
    assert.notEqual(programs.length, 0);
    for (const { file, output } of programs) {
      for (const node of [process.execPath, 'node'])
        assert.equal(await run([node, `guide/${file.replace(/ts$/, 'js')}`], shellEnv), output, file);
    }
  });

  await step('its declarations need no other types, and refuse mistakes', async () => {
    writeSource('guide/misuse.ts', MISUSE);
    const compilerOptions = { ...COMPILER_OPTIONS, noEmit: true };
    write('guide/tsconfig.json', JSON.stringify({ compilerOptions, files: ['misuse.ts'] }));
    await run([process.execPath, TSC, '-p', 'guide']);
  });

  await step(
    'its recipe for tests runs under Vitest, uncompiled, in a worker thread and with fake timers',
    async () => {
      for (const { file, source } of [...examples, { file: 'counter.test.ts', source: VITEST }])
        writeSource(`guide-test/${file}`, source);
      await run(['vitest', 'run', '--root', 'guide-test', '--pool', 'threads'], shellEnv);
    },
  );
}
