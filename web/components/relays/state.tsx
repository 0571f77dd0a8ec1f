const GOOD_STATES = ['ready', 'up', 'healthy', 'staked', 'paid'];
const BAD_STATES = ['stopped', 'silent', 'not_ready', 'down', 'failing', 'wrong_chain', 'missing', 'unstaked', 'lost'];
const DOUBTFUL_STATES = ['slow', 'behind', 'ahead', 'paused', 'unstaking', 'foreign_output'];

/** The state of a relay role, a backend or a session. */
export function State({ state }: { state: string }) {
  return <span class={`tag ${colorOf(state)}`}>{state.replace('_', ' ')}</span>;
}

function colorOf(state: string): string {
  if (GOOD_STATES.includes(state)) return 'up';
  if (BAD_STATES.includes(state)) return 'down';
  return DOUBTFUL_STATES.includes(state) ? 'warn' : '';
}
