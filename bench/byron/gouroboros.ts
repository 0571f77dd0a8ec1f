import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** A gouroboros process that has loaded one chain. */
export interface Peer {
  /** Validates the chain from its first main block, and returns the CPU time in µs. */
  pass(): Promise<number>;
  end(): void;
}

/** @param program the binary built from bench/peers/gouroboros */
export function startPeer(program: string, genesis: string, blocks: string): Peer {
  const child = spawn(program, [genesis, blocks], { stdio: ['pipe', 'pipe', 'inherit'] });
  const answers = createInterface(child.stdout);
  const ended = once(child, 'exit').then(([code]) => {
    throw new Error(`gouroboros ended with ${code}`);
  });
  ended.catch(() => undefined);
  return {
    async pass() {
      const answer = once(answers, 'line');
      child.stdin.write('\n');
      const [line] = await Promise.race([answer, ended]);
      return Number(line);
    },
    end: () => child.stdin.end(),
  };
}
