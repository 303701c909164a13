// Virtual time and seeded randomness for `node --require`.
// The protocol is described in playground/maelstrom/process.py.
'use strict';
const asyncHooks = require('async_hooks');
const crypto = require('crypto');
const fs = require('fs');
const timersModule = require('timers');
const timerPromises = require('timers/promises');

const [CONTROL, VERSION, SEED, PID, EPOCH, UPTIME, STAGGER] =
  ['FD', 'SHIMS', 'SEED', 'PID', 'EPOCH', 'UPTIME', 'STAGGER']
    .map((name) => Number(process.env[`PLAYGROUND_${name}`]));
const { readSync, writeSync } = fs;
const realImmediate = setImmediate;

let now = 0; // microseconds
let lastReading = 0;
let inputLength = 0;

// Node's own function checks the arguments. What it starts meanwhile is not the program's doing.
let isChecking = false;
function callReal(call) {
  isChecking = true;
  try {
    return call();
  } finally {
    isChecking = false;
  }
}

// ---- randomness

// Version 1 has only mulberry32, whose 32 bits of state let values repeat. It still supplies the
// leading bits of a number, so that a script meets the same random timeouts in every version.
let state = SEED;
function drawLeading() {
  state = (state + 0x6d2b79f5) | 0;
  let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return (mixed ^ (mixed >>> 14)) >>> 0;
}

const key = crypto.createHash('sha256').update(String(SEED)).digest();
const keystream = crypto.createCipheriv('aes-256-ctr', key, Buffer.alloc(16));
let pool = Buffer.alloc(0);
let used = 0;
function drawStrong() {
  if (VERSION === 1) return 0;
  if (used === pool.length) [pool, used] = [keystream.update(Buffer.alloc(4096)), 0];
  used += 4;
  return pool.readUInt32LE(used - 4);
}

const drawFraction = () => drawLeading() / 2 ** 32 + (drawStrong() >>> 11) / 2 ** 53;
const drawBits = (count) => (drawLeading() ^ drawStrong()) >>> (32 - count);

function fill(target, offset = 0, size = undefined) {
  const unit = target.BYTES_PER_ELEMENT ?? 1;
  const all = new Uint8Array(target.buffer ?? target, target.byteOffset, target.byteLength);
  const end = size === undefined ? undefined : (offset + size) * unit;
  const bytes = VERSION === 1 ? all : all.subarray(offset * unit, end);
  bytes.forEach((_, index) => { bytes[index] = drawBits(8); });
  return target;
}

function drawUUID() {
  const pattern = `xxxxxxxx-xxxx-4xxx-${(8 + (drawStrong() & 3)).toString(16)}xxx-xxxxxxxxxxxx`;
  return pattern.replace(/x/g, () => drawBits(4).toString(16));
}

// Returns the value, or passes it to the callback if there is one.
const answer = (value, done) => (done ? process.nextTick(done, null, value) : value);

const { randomBytes, randomFillSync, randomInt, randomUUID, webcrypto } = crypto;
const { getRandomValues } = webcrypto;
Math.random = drawFraction;
Object.assign(crypto, {
  randomUUID: (options) => callReal(() => randomUUID(options)) && drawUUID(),
  randomFillSync: (...args) => callReal(() => randomFillSync(...args)) && fill(...args),
  randomBytes: (size, done) => {
    const wrongCallback = typeof done === 'function' ? undefined : done;
    return answer(fill(callReal(() => randomBytes(size, wrongCallback))), done);
  },
  randomInt: (...args) => {
    const at = args.findIndex((each) => typeof each === 'function');
    const bounds = at < 0 ? args : args.slice(0, at);
    callReal(() => randomInt(...bounds));
    const [low, high] = bounds[1] === undefined ? [0, bounds[0]] : bounds;
    return answer(low + Math.floor(drawFraction() * (high - low)), args[at]);
  },
});
Object.assign(webcrypto, {
  randomUUID: drawUUID,
  getRandomValues: (...args) => fill(callReal(() => getRandomValues.apply(webcrypto, args))),
});

// ---- the process id

const { pid: realPid, kill } = process;
Object.defineProperty(process, 'pid', { value: PID });
// A signal to the program's own id must not reach an unrelated process.
process.kill = (pid, signal) => kill(Number(pid) === PID ? realPid : pid, signal);

// ---- clocks

function readClock() {
  lastReading = Math.max(lastReading + 1, now + (now <= 1000 ? STAGGER : 0));
  return lastReading;
}
const readUptime = () => UPTIME * 1e6 + readClock();
const unixMillis = () => EPOCH * 1000 + Math.floor(readClock() / 1000);
Date.now = unixMillis;
globalThis.Date = new Proxy(Date, {
  construct: (Real, args, target) =>
    Reflect.construct(Real, args.length ? args : [unixMillis()], target),
  apply: (Real) => new Real(unixMillis()).toString(),
});
Date.prototype.constructor = Date;
Object.defineProperty(performance, 'timeOrigin', { value: EPOCH * 1000 });
performance.now = () => readClock() / 1000;
process.uptime = () => readClock() / 1e6;
require('os').uptime = () => readUptime() / 1e6;
const { hrtime } = process;
process.hrtime = (earlier = [0, 0]) => {
  hrtime(earlier); // checks the argument
  const elapsed = readUptime() * 1000 - earlier[0] * 1e9 - earlier[1];
  const seconds = Math.floor(elapsed / 1e9);
  return [seconds, elapsed - seconds * 1e9];
};
process.hrtime.bigint = () => BigInt(readUptime()) * 1000n;

// ---- timers

const timers = new Map();
let lastId = 0;

class Timeout {
  #context = new asyncHooks.AsyncResource('VirtualTimeout'); // keeps AsyncLocalStorage
  #hasRef = true;

  constructor(callback, millis, args, repeats) {
    Object.assign(this, { callback, args, repeats, id: ++lastId });
    this.span = Math.round((millis >= 1 && millis < 2 ** 31 ? Number(millis) : 1) * 1000);
    this.refresh();
  }
  refresh() {
    // Since version 2, no timer is early by a clock that the program has read before.
    this.deadline = (VERSION === 1 ? now : Math.max(now, lastReading)) + this.span;
    if (VERSION > 1) timers.delete(this.id); // of two with one deadline, the older fires first
    if (!this.isClosed) timers.set(this.id, this);
    return this;
  }
  fire() {
    if (this.repeats) this.refresh();
    else timers.delete(this.id);
    this.#context.runInAsyncScope(this.callback, this, ...this.args);
  }
  close() { timers.delete(this.id); this.isClosed = true; return this; }
  [Symbol.dispose ?? 'dispose']() { this.close(); }
  ref() { this.#hasRef = true; return this; }
  unref() { this.#hasRef = false; return this; }
  hasRef() { return this.#hasRef; }
  [Symbol.toPrimitive]() { return this.id; }
}

const realTimeout = setTimeout;
function startTimer(callback, millis, args, repeats) {
  if (typeof callback !== 'function') realTimeout(callback); // throws
  return new Timeout(callback, millis * 1, args, repeats);
}

function clear(timer) {
  if (timer instanceof Timeout) timer.close();
  else if (['number', 'string'].includes(typeof timer)) timers.get(Number(timer))?.close();
}

function checkOptions(options) {
  const { signal, ref = true } = options ?? {};
  const isSignal = signal === undefined || (signal instanceof Object && 'aborted' in signal);
  if (options instanceof Object && isSignal && typeof ref === 'boolean') return;
  const error = new TypeError('The options must be an object with an AbortSignal and a boolean');
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
}

function makeAbortError(signal) {
  const error = new Error('The operation was aborted', { cause: signal.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

const sleep = (millis, value, options = {}) => new Promise((resolve, reject) => {
  checkOptions(options);
  const { signal } = options;
  const abort = () => {
    timer.close();
    reject(makeAbortError(signal));
  };
  const timer = new Timeout(() => {
    signal?.removeEventListener('abort', abort);
    resolve(value);
  }, millis, [], false);
  if (signal?.aborted) abort();
  else signal?.addEventListener('abort', abort, { once: true });
});

// Ticks are counted while the consumer is busy, and then yielded at once.
async function* tick(millis, value, options = {}) {
  checkOptions(options);
  const { signal } = options;
  let due = 0;
  let wake = () => {};
  const timer = new Timeout(() => { due += 1; wake(); }, millis, [], true);
  const abort = () => { timer.close(); wake(); };
  signal?.addEventListener('abort', abort, { once: true });
  try {
    while (!signal?.aborted) {
      if (!due) await new Promise((resolve) => { wake = resolve; });
      for (; due > 0; due -= 1) yield value;
    }
    throw makeAbortError(signal);
  } finally {
    timer.close();
    signal?.removeEventListener('abort', abort);
  }
}

async function* tickInVersion1(millis, value, options) {
  for (;;) yield await sleep(millis, value, options);
}

timerPromises.setTimeout = sleep;
timerPromises.setInterval = VERSION === 1 ? tickInVersion1 : tick;
timerPromises.scheduler.wait = (millis, options) => sleep(millis, undefined, options);

const { timeout: realSignalTimeout } = AbortSignal;
AbortSignal.timeout = (millis) => {
  const isValid = Number.isInteger(millis) && millis >= 0 && millis < 2 ** 32;
  if (!isValid) realSignalTimeout(millis); // throws
  const controller = new AbortController();
  const error = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  new Timeout(() => controller.abort(error), millis, [], false);
  return controller.signal;
};

const replacements = {
  setTimeout: (callback, millis, ...args) => startTimer(callback, millis, args, false),
  setInterval: (callback, millis, ...args) => startTimer(callback, millis, args, true),
  clearTimeout: clear,
  clearInterval: clear,
};
replacements.setTimeout[require('util').promisify.custom] = sleep;
Object.assign(globalThis, replacements);
Object.assign(timersModule, replacements);

// ---- waits that end in real time

const reported = new Set();
function reportUnseen(what) {
  if (!reported.has(what)) writeSync(2, `playground: virtual time does not cover ${what}\n`);
  reported.add(what);
}

// Node's own timers, workers, sockets and background jobs all announce themselves here.
const SEEN = /^(PROMISE|FSREQ|FILEHANDLE|DIRHANDLE|PIPEWRAP|TTYWRAP|WRITEWRAP|SHUTDOWN|SIGNALWRAP)/;
const resources = ['Timeout', ...Object.keys(asyncHooks.asyncWrapProviders ?? {})];
const unseen = new Set(resources.filter((type) => !SEEN.test(type)));
const init = (_, type) => !isChecking && unseen.has(type) && reportUnseen(`Node's ${type}`);
asyncHooks.createHook({ init }).enable();
for (const name of ['wait', 'waitAsync']) {
  const real = Atomics[name];
  if (real) Atomics[name] = (...args) => reportUnseen(`Atomics.${name}`) || real(...args);
}

// These read the real clock inside Node.
const { mark } = performance;
performance.mark = (...args) => reportUnseen('performance.mark') || mark.apply(performance, args);
const readStamp = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp').get;
Object.defineProperty(Event.prototype, 'timeStamp', {
  get() { return reportUnseen('Event.timeStamp') || readStamp.call(this); },
});

// ---- turns

const reply = Buffer.alloc(64);

function rest(deadline) {
  writeSync(CONTROL, `${deadline} 0 0\n`);
  const length = readSync(CONTROL, reply);
  if (!length) process.exit(0);
  [now, inputLength] = reply.toString('ascii', 0, length).split(' ').map(Number);
}

// A program that reads stdin synchronously cannot run timers meanwhile.
let readSynchronously = 0;
fs.readSync = (fd, ...args) => {
  const [buffer, options, size = options?.length ?? buffer?.byteLength] = args;
  while (fd === 0 && size && readSynchronously >= inputLength) rest(-1);
  const length = readSync(fd, ...args);
  if (fd === 0) readSynchronously += length;
  return length;
};

// Merely looking at process.stdin would make it non-blocking.
let stdin;
const openStdin = Object.getOwnPropertyDescriptor(process, 'stdin').get;
Object.defineProperty(process, 'stdin', { get: () => (stdin ??= openStdin.call(process)) });

const BUSY = /^(Immediate|FSReq|FileHandle|CloseReq|SimpleWrite|WriteWrap)/;

function isBusy() {
  const hasUnreadInput = stdin?._handle?.reading && stdin.bytesRead + readSynchronously < inputLength;
  return hasUnreadInput || process.getActiveResourcesInfo().some((name) => BUSY.test(name));
}

// One timer fires per turn, so that its promises settle before the next one.
let idleTurns = 0;
let busyTurns = 0;
function turn() {
  idleTurns = isBusy() ? 0 : idleTurns + 1;
  realImmediate(turn);
  if (++busyTurns === 10_000) reportUnseen('an event loop that never rests');
  if (idleTurns < 2) return;
  idleTurns = busyTurns = 0;
  let first;
  for (const timer of timers.values()) {
    if (!first || timer.deadline < first.deadline) first = timer;
  }
  if (first && first.deadline <= now) first.fire();
  else rest(first ? first.deadline : -1);
}

require('module').syncBuiltinESMExports();
realImmediate(turn);
