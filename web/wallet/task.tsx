import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { isOutage } from '#api/client/errors.ts';
import { getHealth } from '#api/routes/node.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { ChainText } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { explain } from './explain.ts';

/** Work that a button starts, and that sends nothing if it fails. `failure` shows its error. */
export function useTask() {
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<ComponentChildren>(null);
  async function run(work: () => Promise<void>): Promise<void> {
    setBusy(true);
    setFailure(null);
    await work().catch((error: unknown) => setFailure(isOutage(error) ? <Outage /> : <Failure error={error} />));
    setBusy(false);
  }
  return { isBusy, failure, run, clearFailure: () => setFailure(null) };
}

function Failure({ error }: { error: unknown }) {
  const { code, message } = toErrorRecord(error);
  const text = code === 'NODE_SYNCING' ? 'The node is catching up, so nothing was sent. Try again later.' : message;
  return (
    <p class="notice down" role="alert">
      <ChainText value={explain(text)} />
    </p>
  );
}

/** The query repeats its request until the node responds. */
function Outage() {
  if (useQuery(getHealth, undefined).value !== undefined)
    return (
      <p class="notice" role="status">
        The node responds again. Nothing was sent, so you can try again.
      </p>
    );
  return (
    <p class="notice down" role="alert">
      Nothing was sent, because the node does not respond.
    </p>
  );
}
