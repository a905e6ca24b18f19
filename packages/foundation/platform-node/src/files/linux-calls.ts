/**
 * System calls of Linux that Node lacks, through the optional package `koffi`. It is loaded at the first use. The
 * constants and the layout of `statx` are the same on all processors that are listed here.
 */
import { createRequire } from 'node:module';
import { type FileVersion, messageOf } from '@ottla/base';
import { lazily } from '../compression/native-module.ts';

/** The calls take descriptors of open files, and never wait for a disk. */
export interface LinuxCalls {
  version(file: number): FileVersion | undefined;
  /** Maps a part of a file, without access to its bytes. Returns the address, or -1. `position` is that of a page. */
  map(file: number, position: number, length: number): number;
  unmap(address: number, length: number): void;
  /** How many bytes from this mapped address on are in the page cache without a gap; at most `length`. */
  cachedBytes(address: number, length: number): number;
  /** The magic number of the file's file system. */
  fileSystemOf(file: number): number;
  /** Returns the bytes that the socket took: 0 if it is full, -1 after an error or at the end of the file. */
  sendfile(socket: number, file: number, position: number, length: number): number;
  /** While a TCP socket is corked, it sends only full packets. */
  cork(socket: number, isCorked: boolean): void;
  /** Sets the congestion control of a TCP socket to Reno. If the system refuses that, the socket keeps its own. */
  useReno(socket: number): void;
  /** Reads then leave the file's access time alone. An update of it may wait for the journal of the file system. */
  keepAccessTime(file: number): void;
  /** Locks the whole file until this descriptor is closed. `busy`: another descriptor has such a lock, or a process has a record lock. */
  lock(file: number): 'locked' | 'busy' | 'unsupported';
}

/** A variadic parameter takes two arguments: the name of its type, and its value. */
type Call = (...parameters: (string | number | Uint8Array | Uint32Array)[]) => number;
type CallInPool = (...parameters: [...number[], (error: Error | null, result: number) => void]) => void;

/** The parts of the package that are used. */
export interface Koffi {
  load(name: string): { func(declaration: string): Call & { readonly async: CallInPool } };
  errno(): number;
  address(memory: ArrayBufferLike): bigint;
}

/** Throws if the package is missing. */
export const loadKoffi = (): Koffi => createRequire(import.meta.url)('koffi') as Koffi;

const processors = ['x64', 'arm64'];
const protectNone = 0;
const mapShared = 1;
const mapPrivateAnonymous = 0x22;
const currentDirectory = -100;
const tryAgain = 11;
const tcpLevel = 6;
const tcpCork = 3;
const tcpCongestion = 13;
const setFlags = 4;
/** `F_OFD_SETLK`. */
const setDescriptorLock = 37;
/** A `struct flock` with the type `F_WRLCK`. Its other fields are 0, which means the whole file. */
const writeLock = Uint32Array.of(1, 0, 0, 0, 0, 0, 0, 0);
const noAccessTime = 0o100_0000;
/** `AT_EMPTY_PATH`, and `AT_STATX_DONT_SYNC`, without which a network file system would ask its server. */
const statxFlags = 0x1000 | 0x4000;
/** `STATX_MTIME`, `STATX_CTIME`, `STATX_INO` and `STATX_SIZE`. */
const statxFields = 0x3c0;
/** Positions in `struct statx`, in words of 32 bits. */
const statxAt = { mask: 0, inode: 8, size: 10, ctime: 24, mtime: 28, end: 64 };
/** Pages that one call of `cachedBytes` examines. */
const pagesMax = 4096;

/** The calls, or the reason why this process has none. */
export const linuxCalls: () => LinuxCalls | string = lazily(() => {
  // For programs without the settings of a node, such as `ottla restore` and stream applications.
  if (process.env['OTTLA_NATIVE_CALLS_ENABLE']?.toLowerCase() === 'false') return 'OTTLA_NATIVE_CALLS_ENABLE is false';
  if (process.platform !== 'linux' || !processors.includes(process.arch))
    return `sendfile is used only on Linux with ${processors.join(' or ')}`;
  try {
    return bind(loadKoffi());
  } catch (error) {
    const [reason] = messageOf(error).split('\n');
    return `the optional package koffi cannot be loaded (${reason ?? ''}); install Ottla with its optional dependencies`;
  }
});

/** Loads the functions from libc, and wraps them. Returns a reason instead if a trial shows that the system forbids them. */
function bind(koffi: Koffi): LinuxCalls | string {
  // musl accepts this name too.
  const libc = koffi.load('libc.so.6');
  const statx = libc.func('int statx(int, const void *, int, unsigned int, void *)');
  const mmap = libc.func('long mmap(long, size_t, int, int, int, long)');
  const munmap = libc.func('int munmap(long, size_t)');
  const mincore = libc.func('int mincore(long, size_t, void *)');
  const sendfile = libc.func('long sendfile(int, int, void *, size_t)');
  const setsockopt = libc.func('int setsockopt(int, int, int, const void *, unsigned int)');
  const fstatfs = libc.func('int fstatfs(int, void *)');
  const fcntl = libc.func('int fcntl(int, int, ...)');
  const pageBytes = libc.func('int getpagesize()')();
  const noPath = new Uint8Array(1);
  const status = new Uint32Array(statxAt.end);
  const pages = new Uint8Array(pagesMax);
  const offset = new Uint32Array(2);
  const flag = new Uint32Array(1);
  const word = (at: number): number => status[at] ?? 0;
  // The seconds wrap after 48 days, so that the nanoseconds fit into a number.
  const time = (at: number): number => (word(at) % 2 ** 22) * 1e9 + word(at + 2);
  const probe = mmap(0, pageBytes, protectNone, mapPrivateAnonymous, -1, 0);
  const isAllowed =
    mincore(probe, pageBytes, pages) === 0 && statx(currentDirectory, noPath, statxFlags, statxFields, status) === 0;
  munmap(probe, pageBytes);
  if (!isAllowed) return 'the system refuses the calls statx or mincore; allow them for this process';
  return {
    fileSystemOf: (file) => (fstatfs(file, status) === 0 ? word(0) : 0),
    version: (file) => {
      if (statx(file, noPath, statxFlags, statxFields, status) !== 0) return undefined;
      if ((word(statxAt.mask) & statxFields) !== statxFields) return undefined;
      const size = word(statxAt.size) + word(statxAt.size + 1) * 2 ** 32;
      return { file: word(statxAt.inode), written: time(statxAt.mtime), changed: time(statxAt.ctime), size };
    },
    map: (file, position, length) => mmap(0, length, protectNone, mapShared, file, position),
    unmap: (address, length) => void munmap(address, length),
    // `mincore` works on every file system, also on the overlay of a container, where `cachestat` finds no page.
    cachedBytes: (address, length) => {
      const skipped = address % pageBytes;
      const count = Math.min(Math.ceil((skipped + length) / pageBytes), pagesMax);
      const isKnown = mincore(address - skipped, count * pageBytes, pages) === 0;
      let cached = 0;
      while (isKnown && cached < count && ((pages[cached] ?? 0) & 1) === 1) cached += 1;
      return Math.max(0, Math.min(length, cached * pageBytes - skipped));
    },
    sendfile: (socket, file, position, length) => {
      offset[0] = position;
      offset[1] = position / 2 ** 32;
      const sent = sendfile(socket, file, offset, length);
      if (sent > 0) return sent;
      return sent < 0 && koffi.errno() === tryAgain ? 0 : -1;
    },
    cork: (socket, isCorked) => {
      flag[0] = Number(isCorked);
      setsockopt(socket, tcpLevel, tcpCork, flag, flag.byteLength);
    },
    useReno: (socket) => void setsockopt(socket, tcpLevel, tcpCongestion, Buffer.from('reno'), 'reno'.length),
    // Only the owner of the file may do that. For others, the access time is updated as usual.
    keepAccessTime: (file) => void fcntl(file, setFlags, 'int', noAccessTime),
    lock: (file) => {
      if (fcntl(file, setDescriptorLock, 'void *', writeLock) === 0) return 'locked';
      return koffi.errno() === tryAgain ? 'busy' : 'unsupported';
    },
  };
}
