// Reads the name of a probe, and prints what it observes. See test_shims.py.
const { AsyncLocalStorage } = require('async_hooks');
const crypto = require('crypto');
const fs = require('fs');
const os = require('os');
const timers = require('timers');
const promises = require('timers/promises');
const { promisify } = require('util');

const probes = new Map();
const probe = (name, observe) => probes.set(name, observe);

async function attempt(call) {
  try {
    return await call();
  } catch (error) {
    return `${error.name} ${error.code}`;
  }
}
const attemptEach = (call, ...forms) => Promise.all(forms.map((args) => attempt(() => call(...args))));
const typeOf = (value) => value?.constructor.name;
const pause = () => promises.setTimeout(15);

// Returns how many of the lowest bits of a BigInt take both values.
function countBits(draw, width) {
  let [ones, zeros] = [0n, 0n];
  for (let round = 0; round < 200; round += 1) {
    const value = draw();
    [ones, zeros] = [ones | value, zeros | ~value];
  }
  return BigInt.asUintN(width, ones & zeros).toString(2).replaceAll('0', '').length;
}
const readHex = (text) => BigInt(`0x${text.replaceAll('-', '')}`);
const readBytes = (array) => readHex(Buffer.from(array.buffer ?? array).toString('hex'));
const countFilled = (fill, make) => countBits(() => readBytes(fill(make())), 256);

async function describeClock(read, perSecond) {
  const before = read();
  await pause();
  return [typeof before, Number(read() - before) / perSecond >= 0.01, Number(before) / perSecond > 1.6e9];
}

probe('Math.random', () => {
  const values = Array.from({ length: 250_000 }, Math.random);
  const bits = countBits(() => BigInt(Math.floor(Math.random() * 2 ** 52)), 52);
  const mean = values.reduce((sum, each) => sum + each) / values.length;
  return [values.every((each) => each >= 0 && each < 1), new Set(values).size > 249_998, bits, mean.toFixed(1)];
});
probe('crypto.randomUUID', async () => [
  countBits(() => readHex(crypto.randomUUID()), 128),
  /^\w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12}$/.test(crypto.randomUUID()),
  await attemptEach((options) => crypto.randomUUID(options).length, [{ disableEntropyCache: true }], [1]),
]);
probe('crypto.randomBytes', async () => [
  countBits(() => readHex(crypto.randomBytes(32).toString('hex')), 256),
  typeOf(crypto.randomBytes(1)),
  (await promisify(crypto.randomBytes)(3)).length,
  typeOf(crypto.randomBytes(1, () => {})),
  await attemptEach((...args) => crypto.randomBytes(...args).length, [0], [1.5], [-1], ['1'], [], [1, 1]),
]);
probe('crypto.randomFillSync', async () => [
  [[], [2], [2, 1], [0, 0]].map((span) =>
    [() => new Uint8Array(8), () => new Uint32Array(4), () => new ArrayBuffer(8), () => new DataView(new ArrayBuffer(8), 1)]
      .map((make) => countFilled((target) => crypto.randomFillSync(target, ...span), make))),
  await attemptEach(crypto.randomFillSync, ['x'], [Buffer.alloc(1), 2], [Buffer.alloc(1), 0, 2]),
]);
probe('crypto.randomInt', async () => [
  countBits(() => BigInt(crypto.randomInt(2 ** 48 - 1)), 64),
  [...new Set(Array.from({ length: 200 }, () => crypto.randomInt(-2, 2)))].sort(),
  [await promisify(crypto.randomInt)(1), await promisify(crypto.randomInt)(5, 6)],
  await attemptEach(crypto.randomInt, [1], [0], [2, 1], [1.5], ['1'], [], [2 ** 49], [0, 1, 1]),
]);
probe('webcrypto.randomUUID', () => countBits(() => readHex(crypto.webcrypto.randomUUID()), 128));
probe('webcrypto.getRandomValues', async () => [
  countFilled((target) => crypto.webcrypto.getRandomValues(target), () => new BigUint64Array(2)),
  countFilled(crypto.getRandomValues, () => new Uint8Array(4)),
  await attemptEach(crypto.getRandomValues, [new Float32Array(1)], [new Uint8Array(65537)], [[]]),
]);
probe('process.pid', () => [Number.isInteger(process.pid), process.pid > 1]);
probe('process.kill', () => attemptEach(process.kill, [process.pid, 0], [`${process.pid}`, 0], ['x', 0]));

probe('Date.now', () => describeClock(Date.now, 1e3));
probe('Date', async () => {
  class Child extends Date {}
  return [
    await describeClock(() => +new Date(), 1e3),
    [new Date(0), new Date(2000, 1), new Date('2001-02-03'), new Date(undefined), new Date(null)],
    [typeof Date(), typeof Date(0), Date.UTC(2000), Date.parse('2000'), Date.name, Date.length],
    [new Date().constructor === Date, new Child() instanceof Child, structuredClone(new Date()) instanceof Date],
  ];
});
probe('performance.now', () => describeClock(() => performance.now(), 1e3));
probe('performance.timeOrigin', () => Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 6e5);
probe('process.uptime', () => describeClock(process.uptime, 1));
probe('os.uptime', () => [typeof os.uptime(), os.uptime() > 0]);
probe('process.hrtime', async () => {
  const isValid = ([seconds, nanos]) => Number.isInteger(seconds) && nanos >= 0 && nanos < 1e9;
  const [seconds, nanos] = process.hrtime();
  return [
    [undefined, [seconds, nanos], [seconds - 1, 999_999_999], [seconds + 9, 0]].map((each) => isValid(process.hrtime(each))),
    await attemptEach(process.hrtime, [1], [[1]], ['ab']),
  ];
});
probe('process.hrtime.bigint', () => describeClock(process.hrtime.bigint, 1e9));

probe('setTimeout', async () => {
  const store = new AsyncLocalStorage();
  const seen = await store.run('context', () => new Promise((done) => {
    const timer = setTimeout(function (...args) { done([this === timer, args, store.getStore()]); }, '2', 1, 2);
  }));
  const order = [];
  [undefined, 0, -1, NaN, 1].forEach((millis, index) => setTimeout(() => order.push(index), millis));
  await pause();
  const errors = await attemptEach(setTimeout, ['code'], [], [() => {}, 1n]);
  return [seen, order, errors, await promisify(setTimeout)(1, 'value'), timers.setTimeout === setTimeout];
});
probe('Timeout', async () => {
  const order = [];
  const timer = setTimeout(() => order.push('refreshed'), 1);
  setTimeout(() => order.push('other'), 1);
  const refs = [timer.hasRef(), timer.unref().hasRef(), timer.ref().hasRef(), timer.refresh() === timer];
  await pause();
  timer.refresh();
  await pause();
  return [typeOf(timer), typeof +timer, refs, order, timer.close() === timer];
});
probe('setInterval', async () => [
  await new Promise((done) => {
    const seen = [];
    setInterval(function (arg) { if (seen.push(arg) === 3) done([clearInterval(this), seen]); }, 1, 'x');
  }),
  await attemptEach(setInterval, ['code']),
]);
async function describeClearing(clear) {
  const fired = [];
  for (const name of [(timer) => timer, Number, (timer) => `${+timer}`]) {
    clear(name(setTimeout(() => fired.push('timeout'), 1)));
    clear(name(setInterval(() => fired.push('interval'), 1)));
  }
  await pause();
  return [fired, await attemptEach(clear, [], [null], [{}], [Object.create(null)], [Symbol('x')], [-1])];
}
probe('clearTimeout', () => describeClearing(clearTimeout));
probe('clearInterval', () => describeClearing(clearInterval));

const OPTIONS = [[], [{ ref: true }], [{ signal: AbortSignal.abort() }], [null], [1], [{ signal: 1 }], [{ ref: 1 }]];
probe('promises.setTimeout', async () => [
  await attemptEach((options) => promises.setTimeout(1, 'value', options), ...OPTIONS),
  await attempt(() => promises.setTimeout(1e6, 0, { signal: AbortSignal.timeout(1) })),
  await promises.setTimeout(),
]);
probe('promises.setInterval', async () => {
  const takeOne = async (options) => {
    for await (const value of promises.setInterval(1, 'value', options)) return value;
  };
  const ticks = promises.setInterval(5);
  await ticks.next();
  await pause();
  const isCounted = await Promise.race([ticks.next().then(() => true), promises.setImmediate(false)]);
  await ticks.return();
  const aborted = await attempt(() => promises.setInterval(1e6, 0, { signal: AbortSignal.timeout(1) }).next());
  return [await attemptEach(takeOne, ...OPTIONS), isCounted, aborted];
});
probe('scheduler.wait', () => attemptEach((options) => promises.scheduler.wait(1, options), ...OPTIONS));
probe('AbortSignal.timeout', async () => {
  const signal = AbortSignal.timeout(1);
  const before = signal.aborted;
  await pause();
  const errors = await attemptEach(AbortSignal.timeout, [-1], [1.5], ['1'], []);
  return [before, signal.aborted, signal.reason.name, signal.reason.message, errors];
});

probe('fs.readSync of stdin', async () => {
  const buffer = Buffer.alloc(20, '.');
  const counts = [fs.readSync(0, buffer, 1, 2, null), fs.readSync(0, buffer, { offset: 4, length: 2 })];
  counts.push(fs.readSync(0, buffer.subarray(8)), fs.readSync(0, buffer, 0, 0, null));
  return [counts, `${buffer}`, await attemptEach(fs.readSync, [999, buffer])];
});
probe('process.stdin', async () => {
  const [data] = await require('events').once(process.stdin, 'data');
  return [`${data}`, process.stdin === process.stdin, process.stdin.fd];
});
probe('functions that are only reported', async () => {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  const waits = [Atomics.wait(cell, 0, 1), Atomics.wait(cell, 0, 0, 1), Atomics.waitAsync(cell, 0, 1)];
  return [waits, performance.mark('x', { detail: 1 }).detail, typeof new Event('x').timeStamp];
});

const identity = { pid: process.pid, 'clock at the start': `${process.hrtime.bigint()}` };
probe('values', async () => ({
  ...identity,
  'clock in init': performance.timeOrigin + performance.now(),
  random: [Math.random(), crypto.randomUUID(), crypto.randomBytes(8).toString('hex'), crypto.randomInt(2 ** 40)],
  'after a timer': await promises.setTimeout(5).then(() => `${process.hrtime.bigint()}`),
}));

function readName() {
  const byte = Buffer.alloc(1);
  let name = '';
  while (fs.readSync(0, byte) && byte[0] !== 10) name += byte;
  return name;
}
(async () => {
  for (let name; (name = readName());) {
    if (name.endsWith('stdin')) fs.writeSync(1, '"ready"\n');
    fs.writeSync(1, `${JSON.stringify(await probes.get(name)())}\n`);
    if (name === 'process.stdin') return; // synchronous reads no longer work
  }
})();
