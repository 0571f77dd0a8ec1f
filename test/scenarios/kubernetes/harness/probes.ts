import { setTimeout as sleep } from 'node:timers/promises';
import type { Container, Probe } from './objects.ts';

/** The period until a probe first passes, so that no step waits a whole period for a pod that is ready. */
const FIRST_PERIOD_MS = 250;

export interface ProbeListener {
  onStarted(): void;
  onReadiness(isReady: boolean): void;
  /** The startup or liveness probe has failed, so the container must be restarted. */
  onFailed(): void;
}

/** Runs the probes of a container until `signal` aborts. Liveness and readiness begin after the startup probe. */
export async function runProbes(
  container: Container,
  ip: string,
  listener: ProbeListener,
  signal: AbortSignal,
): Promise<void> {
  /** Yields true for a success, and false from the failure that reaches the threshold on. */
  async function* results(probe: Probe): AsyncGenerator<boolean> {
    const wait = (delayMs: number) => sleep(delayMs, true, { signal }).catch(() => false);
    const periodMs = probe.periodSeconds * 1_000;
    let nextMs = FIRST_PERIOD_MS;
    /** In periods, so that the quicker probes do not reach the threshold sooner. */
    let failures = 0;
    for (let delayMs = (probe.initialDelaySeconds ?? 0) * 1_000; await wait(delayMs); delayMs = nextMs) {
      if (await isPassing(container, ip, probe)) [failures, nextMs] = [0, periodMs];
      else failures += nextMs / periodMs;
      if (!signal.aborted && (failures === 0 || failures >= probe.failureThreshold)) yield failures === 0;
    }
  }
  const watchLiveness = async (probe: Probe): Promise<void> => {
    for await (const isAlive of results(probe)) if (!isAlive) return listener.onFailed();
  };
  const watchReadiness = async (probe: Probe): Promise<void> => {
    for await (const isReady of results(probe)) listener.onReadiness(isReady);
  };

  const { startupProbe, livenessProbe, readinessProbe } = container;
  if (startupProbe) {
    const { value: hasStarted, done } = await results(startupProbe).next();
    if (done) return;
    if (!hasStarted) return listener.onFailed();
  }
  listener.onStarted();
  if (!readinessProbe) listener.onReadiness(true);
  await Promise.all([livenessProbe && watchLiveness(livenessProbe), readinessProbe && watchReadiness(readinessProbe)]);
}

async function isPassing({ ports = [] }: Container, ip: string, { httpGet, timeoutSeconds }: Probe): Promise<boolean> {
  if (!httpGet) throw new Error('the stand-in supports only httpGet probes');
  const port = ports.find(({ name }) => name === httpGet.port)?.containerPort ?? httpGet.port;
  try {
    const signal = AbortSignal.timeout(timeoutSeconds * 1_000);
    const response = await fetch(`http://${ip}:${port}${httpGet.path}`, { signal, redirect: 'manual' });
    await response.arrayBuffer();
    return response.status < 400;
  } catch {
    return false;
  }
}
