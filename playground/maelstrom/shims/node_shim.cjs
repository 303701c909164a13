// Virtual time and seeded randomness for `node --require`.
// The protocol is described in playground/maelstrom/process.py.
'use strict';
const asyncHooks = require('async_hooks');
const crypto = require('crypto');
const fs = require('fs');
const timersModule = require('timers');
const timerPromises = require('timers/promises');

const CONTROL = Number(process.env.PLAYGROUND_FD);
const SEED = Number(process.env.PLAYGROUND_SEED);
const EPOCH = Number(process.env.PLAYGROUND_EPOCH) * 1000;
const { readSync, writeSync } = fs;
const realImmediate = setImmediate;

let now = 0; // microseconds
let lastReading = 0;
let inputLength = 0;

// ---- randomness (mulberry32)

let state = SEED;
Math.random = () => {
  state = (state + 0x6d2b79f5) | 0;
  let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
};
const below = (bound) => Math.floor(Math.random() * bound);
const fill = (array) => {
  const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
  bytes.forEach((_, index) => { bytes[index] = below(256); });
  return array;
};
const randomUUID = () =>
  'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => below(16).toString(16));
Object.assign(crypto, {
  randomUUID,
  randomFillSync: fill,
  randomBytes: (size, done) => {
    const bytes = fill(Buffer.alloc(size));
    return done ? process.nextTick(done, null, bytes) : bytes;
  },
  randomInt: (low, high) => (high === undefined ? below(low) : low + below(high - low)),
});
Object.assign(crypto.webcrypto, { randomUUID, getRandomValues: fill });
Object.defineProperty(process, 'pid', { value: 1000 + (SEED % 30000) });

// ---- clocks

const readClock = () => (lastReading = Math.max(lastReading + 1, now));
const unixMillis = () => EPOCH + Math.floor(readClock() / 1000);
Date.now = unixMillis;
globalThis.Date = new Proxy(Date, {
  construct: (Real, args, target) =>
    Reflect.construct(Real, args.length ? args : [unixMillis()], target),
  apply: (Real) => new Real(unixMillis()).toString(),
});
Object.defineProperty(performance, 'timeOrigin', { value: EPOCH });
performance.now = () => readClock() / 1000;
process.uptime = require('os').uptime = () => readClock() / 1e6;
process.hrtime = ([seconds, nanos] = [0, 0]) => {
  const elapsed = readClock() * 1000 - seconds * 1e9 - nanos;
  return [Math.floor(elapsed / 1e9), elapsed % 1e9];
};
process.hrtime.bigint = () => BigInt(readClock()) * 1000n;

// ---- timers

const timers = new Map();
let lastId = 0;

class Timer {
  constructor(callback, millis, args, repeats) {
    Object.assign(this, { callback, args, repeats, id: ++lastId });
    this.span = Math.round((millis >= 1 && millis < 2 ** 31 ? Number(millis) : 1) * 1000);
    this.refresh();
  }
  refresh() {
    this.deadline = now + this.span;
    if (!this.isClosed) timers.set(this.id, this);
    return this;
  }
  fire() {
    if (this.repeats) this.refresh();
    else timers.delete(this.id);
    this.callback(...this.args);
  }
  close() { timers.delete(this.id); this.isClosed = true; return this; }
  [Symbol.dispose ?? 'dispose']() { this.close(); }
  ref() { return this; }
  unref() { return this; }
  hasRef() { return true; }
  [Symbol.toPrimitive]() { return this.id; }
}

const clear = (timer) => { (timer instanceof Timer ? timer : timers.get(Number(timer)))?.close(); };
const replacements = {
  setTimeout: (callback, millis, ...args) => new Timer(callback, millis, args, false),
  setInterval: (callback, millis, ...args) => new Timer(callback, millis, args, true),
  clearTimeout: clear,
  clearInterval: clear,
};
timerPromises.setTimeout = (millis, value, { signal } = {}) => new Promise((resolve, reject) => {
  const abort = () => {
    timer.close();
    const error = new Error('The operation was aborted', { cause: signal.reason });
    reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
  };
  const timer = new Timer(() => {
    signal?.removeEventListener('abort', abort);
    resolve(value);
  }, millis, [], false);
  if (signal?.aborted) abort();
  else signal?.addEventListener('abort', abort, { once: true });
});
timerPromises.setInterval = async function* (millis, value, options) {
  for (;;) yield await timerPromises.setTimeout(millis, value, options);
};
timerPromises.scheduler.wait = (millis, options) =>
  timerPromises.setTimeout(millis, undefined, options);
AbortSignal.timeout = (millis) => {
  const controller = new AbortController();
  const error = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  new Timer(() => controller.abort(error), millis, [], false);
  return controller.signal;
};
replacements.setTimeout[require('util').promisify.custom] = timerPromises.setTimeout;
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
const init = (_, type) => unseen.has(type) && reportUnseen(`Node's ${type}`);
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
  writeSync(CONTROL, `${deadline} 0\n`);
  const length = readSync(CONTROL, reply);
  if (!length) process.exit(0);
  [now, inputLength] = reply.toString('ascii', 0, length).split(' ').map(Number);
}

// A program that reads stdin synchronously cannot run timers meanwhile.
let readSynchronously = 0;
fs.readSync = (fd, ...args) => {
  while (fd === 0 && readSynchronously >= inputLength) rest(-1);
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
  const hasUnreadInput = stdin?._handle?.reading && stdin.bytesRead < inputLength;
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
