import type { Exception } from './verdict.ts';

/** The tests of the last release that expect a wrong result. See README.md. */
export const EXCEPTIONS: readonly Exception[] = [
  {
    suite: 'test/actor-contract/contract.test.ts',
    test: 'delivers a value like structuredClone, or fails that call',
    error: /^Counterexample: .*"named":"arrayProxy".*\n.*\nGot error: Rule 2: what arrived/m,
    wrongResult: 'A proxy of an array was refused with VALUE_UNSUPPORTED, although 0.7.0 delivered its data intact.',
  },
  {
    suite: 'test/actor-contract/contract.integration.test.ts',
    test: 'delivers a value like structuredClone, or fails that call',
    error: /^Counterexample: .*"named":"proxy".*\n.*\nGot error: Rule 2: what arrived/m,
    wrongResult:
      'A proxy of an object was refused with VALUE_UNSUPPORTED, although 0.7.0 delivered its data intact. ' +
      'So were the later cases: an instance that needs its toJSON, and a value above half of the memory limit.',
  },
];
