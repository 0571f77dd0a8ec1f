/** A node sends an event every second. After this much silence the caller falls back to polling. */
const SILENCE_MS = 5_000;

/**
 * Yields the events of a subscription. Ends when the node stops, goes silent or refuses the subscription, as older
 * versions and nodes with restricted events do.
 * @param url the URL of the node's HTTP API
 * @param events comma-separated event names
 */
export async function* subscribeToEvents(url: string, events: string): AsyncGenerator<unknown> {
  const leaving = new AbortController();
  let timer = setTimeout(() => leaving.abort(), SILENCE_MS);
  try {
    const response = await fetch(`${url}/v1/subscribe?events=${events}`, { signal: leaving.signal });
    if (!response.ok || response.body === null) return;
    let text = '';
    for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
      clearTimeout(timer);
      timer = setTimeout(() => leaving.abort(), SILENCE_MS);
      const lines = (text + chunk).split('\n');
      text = lines.pop()!;
      for (const line of lines) if (line.startsWith('data: ')) yield JSON.parse(line.slice('data: '.length));
    }
  } catch {
    // The next probe reports the cause.
  } finally {
    clearTimeout(timer);
    leaving.abort();
  }
}
