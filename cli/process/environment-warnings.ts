import type { Logger } from 'pino';
import { environmentWarnings } from '#config/environment.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { checkProxySettings } from '#runtime/io/http/proxy/settings.ts';

/** Logs ineffective and invalid variables. An invalid proxy is not fatal, because a validator never uses it. */
export function warnAboutEnvironment(log: Logger): void {
  for (const warning of environmentWarnings(process.env)) log.warn(warning);
  try {
    checkProxySettings();
  } catch (error) {
    log.warn({ error: toErrorRecord(error) }, 'invalid proxy setting: requests that need the proxy will fail');
  }
}
