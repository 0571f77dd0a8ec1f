import { chownSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { outputOf, until } from './command.ts';
import { serverProcesses } from './networks/database-processes.ts';
import { codeBlocks } from './pages.ts';

const PAGE = 'docs/operate/database.md';
/** The bundled PostgreSQL has no pg_basebackup and no psql. */
export const POSTGRES_PROGRAMS = [18, 17, 16, 15, 14]
  .map((version) => `/usr/lib/postgresql/${version}/bin`)
  .find((directory) => existsSync(join(directory, 'initdb')));
/** PostgreSQL refuses to run as root. */
const IDENTITY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** A primary and a standby, made by the commands of the manual. */
export class ReplicationRecipe {
  readonly #directory = mkdtempSync(join(tmpdir(), 'potoroo-replication-'));
  #ports: { primary: number; standby: number };

  private constructor(primary: number, standby: number) {
    this.#ports = { primary, standby };
    if (IDENTITY) chownSync(this.#directory, IDENTITY.uid, IDENTITY.gid);
  }

  /** No server runs yet. */
  static async create(): Promise<ReplicationRecipe> {
    return new ReplicationRecipe(await findFreePort(), await findFreePort());
  }

  /** The `database` keys that the page shows. */
  get config(): { url: string; read_url: string } {
    const text = codeBlocks(PAGE, 'json').get('Configure the node')!;
    const ports = text.replace(
      /:543[23]\b/g,
      (port) => `:${port === ':5432' ? this.#ports.primary : this.#ports.standby}`,
    );
    return JSON.parse(ports.replaceAll('/srv/db', this.#directory)).database;
  }

  /** Runs the commands under a heading of a page. */
  async run(heading: string, page = PAGE): Promise<void> {
    await this.#shell(codeBlocks(page, 'sh').get(heading) ?? 'false');
  }

  async addStandby(): Promise<void> {
    await this.run('Add a standby');
    const state = () => this.query('primary', 'select sync_state from pg_stat_replication');
    await until('the standby is synchronous', async () => (await state()) === 'quorum');
  }

  /** Runs statements as the administrator, and returns their output. */
  query(server: 'primary' | 'standby', ...statements: string[]): Promise<string> {
    const options = statements.flatMap((statement) => ['-c', statement]);
    return this.#shell(`psql -XAt -p ${this.#ports[server]} -d potoroo "$@"`, options);
  }

  /** Sends SIGKILL to the primary and all its processes. */
  killPrimary(): void {
    for (const pid of serverProcesses(join(this.#directory, `db-${this.#ports.primary}`))) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // It has ended by itself.
      }
    }
  }

  /** After a failover: deletes the old primary, and lets the two ports change roles. */
  async discardPrimary(): Promise<void> {
    // A last start frees the shared memory that the killed server left behind.
    await this.#shell(`cd "db-$PRIMARY_PORT"; rm -f postmaster.pid "../.s.PGSQL.$PRIMARY_PORT.lock"
      postgres --single -D . -F postgres < /dev/null; rm -r "$PWD"`);
    this.#ports = { primary: this.#ports.standby, standby: this.#ports.primary };
  }

  async stop(): Promise<void> {
    await this.#shell('for data in db-*/; do pg_ctl -D "$data" -m immediate stop || true; done');
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #shell(script: string, parameters: readonly string[] = []): Promise<string> {
    const env = {
      PATH: `${POSTGRES_PROGRAMS}:${process.env.PATH}`,
      PRIMARY_PORT: String(this.#ports.primary),
      STANDBY_PORT: String(this.#ports.standby),
      DATABASE_URL: this.config.url,
      PGHOST: this.#directory,
      PGDATABASE: 'postgres',
      PGPASSFILE: join(this.#directory, 'pgpass'),
    };
    const options = { ...IDENTITY, cwd: this.#directory, env, timeout: 120_000 };
    return (await outputOf(['sh', '-ec', script, 'sh', ...parameters], options)).trim();
  }
}
