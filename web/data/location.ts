import { signal } from '@preact/signals';
import { parseRoute } from './route.ts';

/** The route in the browser's address bar. */
export const currentRoute = signal(parseRoute(location.hash));
addEventListener('hashchange', () => {
  currentRoute.value = parseRoute(location.hash);
});
