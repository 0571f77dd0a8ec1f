import { CodedError } from './coded-error.ts';

/** For a program that has bundled the actor library, and so left behind the files that its threads load. */
export function bundledError(): CodedError {
  return new CodedError(
    'ACTOR_SPEC_INVALID',
    "The actor library cannot find the files of its threads. Keep its package out of your bundle: mark it as external, such as with esbuild's --packages=external, and install it beside the bundle.",
  );
}
