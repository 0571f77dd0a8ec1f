import { createHash } from 'node:crypto';
import { chmodSync, lstatSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { basename, dirname, join } from 'node:path';
import * as z from 'zod';
import { CodedError, fromErrorRecord, hasCode, toErrorRecord } from '../errors.ts';
import { temporarySocketDirectory } from './files/socket-directory.ts';

/** Unix socket paths have 108 bytes on Linux and 104 on macOS, with the final zero. */
const MAX_SOCKET_PATH_BYTES = 100;
/** The longest command has one multiaddr. */
const MAX_REQUEST_CHARACTERS = 1_024;
/** The longest response lists 10,000 peers, with about 350 characters each. */
const MAX_ANSWER_CHARACTERS = 8_388_608;
/** The time that a client has to send its command, and to read the response. */
const CLIENT_TIMEOUT_MS = 5_000;
/** All clients belong to one user. More connections than this indicate a runaway loop. */
const MAX_CONNECTIONS = 32;

const answerSchema = z.union([
  z.strictObject({ ok: z.literal(true), result: z.unknown() }),
  z.strictObject({ ok: z.literal(false), code: z.string(), message: z.string() }),
]);
type Answer = z.infer<typeof answerSchema>;

export interface ControlServer {
  /** The actual path. It differs from the requested one if that is too long for a socket. */
  readonly path: string;
  close(): void;
}

export interface ControlServerOptions<Request> {
  /** The socket path. An existing file is replaced, because the caller holds the lock on the directory. */
  readonly wanted: string;
  readonly schema: z.ZodType<Request>;
  /** Executes a command. Its result or error becomes the response. */
  readonly handle: (request: Request) => Promise<unknown>;
}

/**
 * Serves commands on a Unix socket that only the owner can use. Each connection carries one line of JSON in each
 * direction. No input can crash the process: an invalid command gets ORDER_MALFORMED.
 */
export async function serveControlSocket<Request>({
  wanted,
  schema,
  handle,
}: ControlServerOptions<Request>): Promise<ControlServer> {
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => open.delete(socket));
    void answerOne(socket, async (line) => handle(parseLine(schema, line, 'ORDER_MALFORMED')));
  });
  server.maxConnections = MAX_CONNECTIONS;
  const { path, remove } = socketLocation(wanted);
  await listenForOwner(server, path);
  // From now on, an error means that one connection could not be accepted. Later ones may succeed.
  server.on('error', () => undefined);
  const close = (): void => {
    server.close();
    for (const socket of open) socket.destroy();
    remove();
  };
  return { path, close };
}

/**
 * Creates the socket in a private directory and then moves it, so that it is never exposed with default permissions.
 */
function listenForOwner(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    const directory = mkdtempSync(freshDirectory(path));
    const fresh = join(directory, 's');
    server.listen(fresh, resolve);
    // The socket is bound before `listen` returns. Otherwise an error event follows.
    if (server.listening) {
      chmodSync(fresh, 0o600);
      renameSync(fresh, path);
    }
    rmSync(directory, { recursive: true, force: true });
  });
}

/** The name prefix of the temporary directory in which the socket is created. Six characters are appended. */
function freshDirectory(path: string): string {
  return join(dirname(path), '.s-');
}

function socketLocation(wanted: string): { path: string; remove: () => void } {
  const longest = [wanted, join(`${freshDirectory(wanted)}123456`, 's')];
  if (longest.every((path) => Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES)) {
    return { path: wanted, remove: () => rmSync(wanted, { force: true }) };
  }
  const directory = shortDirectory(wanted);
  return { path: join(directory, basename(wanted)), remove: () => rmSync(directory, { recursive: true, force: true }) };
}

/** A private directory with a deterministic name, so that killed processes do not leave directories piling up. */
function shortDirectory(wanted: string): string {
  const name = createHash('sha256').update(wanted).digest('hex').slice(0, 16);
  const directory = temporarySocketDirectory(name);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const found = lstatSync(directory);
  if (found.isDirectory() && found.uid === process.getuid?.() && (found.mode & 0o077) === 0) return directory;
  throw new CodedError(
    'FILE_UNUSABLE',
    `${directory} is not a private directory of this user. It only holds a socket: remove it, unless another user runs this home`,
    {
      directory,
    },
  );
}

/** @throws CodedError with the given code */
function parseLine<T>(schema: z.ZodType<T>, line: string, code: string): T {
  try {
    return schema.parse(JSON.parse(line));
  } catch (cause) {
    throw new CodedError(code, 'unexpected message format. Use the same version on both sides', {}, { cause });
  }
}

/** Never throws. A client that has disconnected gets no response. */
async function answerOne(socket: Socket, handle: (line: string) => Promise<unknown>): Promise<void> {
  let answer: Answer;
  try {
    const line = await readLine(socket, MAX_REQUEST_CHARACTERS, CLIENT_TIMEOUT_MS);
    answer = { ok: true, result: (await handle(line)) ?? null };
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    answer = { ok: false, code, message };
  }
  const late = setTimeout(() => socket.destroy(), CLIENT_TIMEOUT_MS);
  socket.once('close', () => clearTimeout(late));
  socket.end(`${JSON.stringify(answer)}\n`);
}

/** Reads the first line. @throws ORDER_MALFORMED, ORDER_TIMEOUT, ORDER_UNANSWERED */
function readLine(socket: Socket, maxCharacters: number, timeoutMs: number): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    let timer: NodeJS.Timeout | undefined;
    const settle = (act: () => void): void => {
      clearTimeout(timer);
      socket.off('data', onData);
      // Discard any further data.
      socket.resume();
      act();
    };
    const fail = (code: string, message: string): void => settle(() => reject(new CodedError(code, message)));
    const onData = (chunk: string): void => {
      text += chunk;
      const end = text.indexOf('\n');
      if (end >= 0 && end <= maxCharacters) settle(() => resolve(text.slice(0, end)));
      else if (text.length > maxCharacters) fail('ORDER_MALFORMED', `more than ${maxCharacters} characters`);
    };
    // The timeout covers the whole line, so a client cannot extend it by sending slowly.
    timer = setTimeout(() => fail('ORDER_TIMEOUT', `no response within ${timeoutMs} ms`), timeoutMs);
    socket.setEncoding('utf8');
    socket.on('data', onData);
    socket.on('close', () => fail('ORDER_UNANSWERED', 'the process exited or has too many clients. Try again'));
  });
}

export interface ControlRequestOptions {
  readonly timeoutMs: number;
  /** Creates the error to throw if no process is listening. */
  readonly absent: () => CodedError;
}

/**
 * Sends one command and waits for the response.
 * @returns the result, not validated
 * @throws ORDER_TIMEOUT, ORDER_UNANSWERED, FILE_UNUSABLE, the error from `absent`, or the command's own error
 */
export async function sendControlRequest(
  path: string,
  request: unknown,
  options: ControlRequestOptions,
): Promise<unknown> {
  const socket = await connected(path, options);
  try {
    const line = readLine(socket, MAX_ANSWER_CHARACTERS, options.timeoutMs);
    socket.write(`${JSON.stringify(request)}\n`);
    const answer = parseLine(answerSchema, await line, 'ORDER_UNANSWERED');
    if (!answer.ok) throw fromErrorRecord({ ...answer, data: {} });
    return answer.result;
  } finally {
    socket.destroy();
  }
}

function connected(path: string, { absent }: ControlRequestOptions): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(path, () => resolve(socket));
    // The listener stays attached for errors on the open connection, which are followed by `close`.
    socket.on('error', (error) => {
      const forbidden = hasCode(error, 'EACCES') || hasCode(error, 'EPERM');
      const message = `${path} belongs to another user. Run the command as the user that runs the process`;
      reject(forbidden ? new CodedError('FILE_UNUSABLE', message, { path }) : absent());
    });
  });
}
