import type { NodeConfig } from '#config/schema.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { NodeLog } from '../log/node-log.ts';

/**
 * Returns a function that reloads the configuration and applies the settings that can change at run time.
 * @param running resolves when the process is up, or with null if it is stopped before that
 */
export function createReloader<Config extends Pick<NodeConfig, 'log'>>(
  load: () => Config,
  config: Config,
  { log, renew }: NodeLog,
  running: Promise<{ reload(config: Config): Promise<void> } | null>,
): () => void {
  let current = config;
  const reload = async (): Promise<void> => {
    try {
      current = load();
    } catch (error) {
      log.error({ error: toErrorRecord(error) }, 'could not reload config.json; keeping the previous configuration');
    }
    renew(current.log.level);
    log.info({ log_level: current.log.level }, 'reopened the log and reloaded the configuration');
    await (await running)?.reload(current);
  };
  return () => {
    reload().catch((error: unknown) =>
      log.error({ error: toErrorRecord(error) }, 'could not apply the reloaded configuration'),
    );
  };
}
