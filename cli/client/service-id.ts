import { SERVICE_ID } from '#chain/encoding/text.ts';
import { usageError } from '../terminal/terminal.ts';

/** @throws USAGE */
export function parseServiceId(text: string): string {
  if (SERVICE_ID.test(text)) return text;
  throw usageError(`${text} is not a service ID. A service ID is four letters or digits, such as 0021`);
}
