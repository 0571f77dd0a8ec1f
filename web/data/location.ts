import { signal } from '@preact/signals';
import { parseRoute } from './route.ts';

/** The route in the browser's address bar. */
export const currentRoute = signal(parseRoute(location.hash));
addEventListener('hashchange', readAddressBar);

function readAddressBar(): void {
  currentRoute.value = parseRoute(location.hash);
}

/** Changes `currentRoute` at once. The browser's event would come after the click that has caused the change. */
export function replaceRoute(href: string): void {
  location.replace(href);
  readAddressBar();
}
