/**
 * Calls a listener whenever another tab may have changed what this browser stores. A page in the back-forward cache
 * gets no `storage` events, so it must read again when it returns.
 */
export function onOtherTabs(listener: () => void): void {
  for (const event of ['storage', 'pageshow']) addEventListener(event, listener);
}
