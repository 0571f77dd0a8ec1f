import { homeLayout } from '#config/home-layout.ts';
import { parseConfig, readConfigText } from '#config/load.ts';
import type { NodeConfigInput } from '#config/schema.ts';

/** Reads a home's configuration as written, without applying defaults. @throws CONFIG_UNREADABLE, CONFIG_INVALID */
export function readWrittenConfig(home: string): NodeConfigInput {
  const path = homeLayout(home).config;
  const text = readConfigText(path);
  parseConfig(text, path);
  return JSON.parse(text) as NodeConfigInput;
}
