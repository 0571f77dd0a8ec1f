import { useState } from 'preact/hooks';
import { toErrorRecord } from '#runtime/errors.ts';
import { ChainText } from '../components/values.tsx';
import { explain } from './explain.ts';

/** Work that a button starts. `failure` shows its error. */
export function useTask() {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState('');
  async function run(work: () => Promise<void>): Promise<void> {
    setBusy(true);
    setError('');
    await work().catch((thrown: unknown) => setError(toErrorRecord(thrown).message));
    setBusy(false);
  }
  const failure = error !== '' && (
    <p class="notice down" role="alert">
      <ChainText value={explain(error)} />
    </p>
  );
  return { isBusy, failure, run, clearFailure: () => setError('') };
}
