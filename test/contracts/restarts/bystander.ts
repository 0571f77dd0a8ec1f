/** An actor beside the subject, which must never be restarted. */
import { defineActor, defineProtocol, request } from '../actors/library.ts';

export const bystander = defineProtocol('bystander', {
  ask: { describe: request<Record<string, never>, { incarnation: number }>() },
});

export default defineActor({
  protocol: bystander,
  start: ({ incarnation }) => ({ ask: { describe: () => ({ incarnation }) } }),
});
