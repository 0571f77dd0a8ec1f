/** Completes an image that has no base: the system libraries and programs come from the machine that builds it. */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

export const USER = '1000:1000';
export const HOME = '/var/lib/potoroo';

/** initdb starts the server through a shell, and the node removes a database directory with rm. */
const DATABASE_PROGRAMS = ['/bin/sh', '/bin/rm', '/bin/true'];
/** Without it, a database outlives a killed node until the next start. */
const OPTIONAL_PROGRAMS = ['/usr/bin/setpriv'];
/** Before version 2.34, glibc loads these to look up users and host names. ldd does not list them. */
const NAME_SERVICE_MODULES = ['libnss_files.so.2', 'libnss_dns.so.2'];

/** @param files a directory that holds the application */
export function createRootFileSystem(files, { hasDatabase }) {
  const programs = hasDatabase ? [...DATABASE_PROGRAMS, ...OPTIONAL_PROGRAMS.filter(existsSync)] : [];
  const libraries = [...binariesIn(files), ...programs].flatMap(librariesOf).filter((path) => !path.startsWith(files));
  const standard = dirname(libraries.find((path) => basename(path) === 'libc.so.6'));
  const modules = NAME_SERVICE_MODULES.map((name) => join(standard, name)).filter(existsSync);
  const copied = [...new Set([...programs, ...libraries, ...modules, ...modules.flatMap(librariesOf)])];
  for (const path of copied) {
    // The image has no ld.so.cache, through which this machine may find libraries in other directories.
    const target = basename(path).startsWith('lib') ? join(standard, basename(path)) : path;
    cpSync(realpathSync(path), join(files, target));
  }

  mkdirSync(join(files, 'etc'), { recursive: true });
  writeFileSync(join(files, 'etc/passwd'), `root:x:0:0::/:/bin/false\npotoroo:x:${USER}::${HOME}:/bin/false\n`);
  writeFileSync(join(files, 'etc/group'), 'root:x:0:\npotoroo:x:1000:\n');
  writeFileSync(join(files, 'etc/nsswitch.conf'), 'passwd: files\ngroup: files\nhosts: files dns\n');
  cpSync(realpathSync('/etc/os-release'), join(files, 'etc/os-release'));
  mkdirSync(join(files, 'tmp'));
  chmodSync(join(files, 'tmp'), 0o1777);
  recordPackages(files, copied);
}

function binariesIn(files) {
  return readdirSync(files, { recursive: true })
    .map((path) => join(files, path))
    .filter((path) => /\/(libexec\/node|native\/bin\/\w+|[^/]+\.node)$/.test(path) && statSync(path).isFile());
}

function librariesOf(binary) {
  const { stdout, error } = spawnSync('ldd', [binary], { encoding: 'utf8' });
  if (error) throw error;
  return stdout.match(/\/\S+(?= \(0x)/g) ?? [];
}

/**
 * On Debian and Ubuntu, adds the licences of the copied files, and their package versions where vulnerability scanners
 * look.
 */
function recordPackages(files, paths) {
  const dpkg = (...words) => spawnSync('dpkg-query', words, { encoding: 'utf8' }).stdout ?? '';
  // The package database may know a file by its name with or without /usr.
  const names = paths.map((path) => realpathSync(path)).flatMap((path) => [path, path.replace(/^\/usr/, '')]);
  const status = join(files, 'var/lib/dpkg/status.d');
  for (const owner of new Set(dpkg('--search', ...names).match(/^[a-z0-9][\w+.-]*(?=:)/gm))) {
    mkdirSync(status, { recursive: true });
    writeFileSync(join(status, owner), dpkg('--status', owner));
    const licence = `/usr/share/doc/${owner}/copyright`;
    if (existsSync(licence)) cpSync(realpathSync(licence), join(files, licence));
  }
}
