/** The segments of a path up to the first that looks like an argument, such as a number, a hash or an address. */
const ROUTE = /^(?:\/[a-z][\w.-]{0,23}(?=[/?]|$)){1,6}/i;

/** Names requests that differ only in their arguments, such as `GET /blocks` for `GET /blocks/5?full`. */
export function routeOf(method: string, path: string): string {
  const route = ROUTE.exec(path)?.[0];
  return route === undefined ? method : `${method} ${route}`;
}
