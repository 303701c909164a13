// The static site: downloads Python, starts it in a worker, and connects it to the terminal.

import { Searchers } from "./searchers.js";
import * as shell from "./shell.js";
import { Storage } from "./storage.js";

const MAX_UPLOAD = 1_000_000;
const MAX_OPENING_SECONDS = 60; // the app bounds a replay itself, but not a single step of it
const JOURNALS = "data/journals/";

const settings = JSON.parse(document.getElementById("settings").textContent);
const asset = (name) => new URL(name, import.meta.url);
const newWorker = () => new Worker(asset("python.js"), { type: "module" });

/** Downloads Python and its files, and returns them unpacked. */
async function downloadPython() {
  const total = Object.values(settings.sizes).reduce((a, b) => a + b);
  let received = 0;
  const counting = () =>
    new TransformStream({
      transform(chunk, stream) {
        received += chunk.length;
        const [done, all] = [received, total].map((bytes) => (bytes / 1e6).toFixed(1));
        shell.showProgress(`Downloading: ${done} of ${all} MB`, (0.6 * received) / total);
        stream.enqueue(chunk);
      },
    });
  const [wasm, packed] = await Promise.all(
    ["python.bin", "files.bin"].map(async (name) => {
      const response = await fetch(asset(name));
      if (!response.ok) throw new Error(`${name}: HTTP status ${response.status}`);
      const unzipped = response.body.pipeThrough(counting()).pipeThrough(new DecompressionStream("gzip"));
      return new Response(unzipped).blob().catch(() => {
        throw new Error(`${name} is damaged or incomplete`);
      });
    }),
  );
  return { wasm, packed, pyodide: settings.pyodide };
}

async function openTerminal() {
  const [{ Terminal }, { FitAddon }] = await Promise.all([import("./xterm.js"), import("./xterm-fit.js")]);
  const terminal = new Terminal({
    fontFamily: "'DejaVu Sans Mono', Menlo, 'Cascadia Mono', Consolas, monospace",
    fontSize: shell.fontSize(),
    macOptionClickForcesSelection: true,
    scrollback: 0,
    theme: { background: "#14171c" },
  });
  const fit = new FitAddon();
  const parent = document.getElementById("terminal");
  terminal.loadAddon(fit);
  terminal.open(parent);
  fit.fit();
  new ResizeObserver(() => fit.fit()).observe(parent);
  return terminal;
}

/** Accepts files from a picker and by drag and drop. Returns the function that opens the picker. */
function acceptUploads(send) {
  const upload = (files) => {
    for (const file of files) {
      const reader = new FileReader();
      reader.onload = () => send("upload", { name: file.name, base64: reader.result.replace(/^[^,]*,?/, "") });
      reader.onerror = () => shell.warn(`${file.name} can't be read.`);
      reader.readAsDataURL(file.slice(0, MAX_UPLOAD + 1)); // enough for the app to refuse it
    }
  };
  const picker = Object.assign(document.createElement("input"), { type: "file", accept: ".toml", hidden: true });
  picker.onchange = () => (upload([...picker.files]), (picker.value = ""));
  document.body.append(picker);
  for (const kind of ["dragover", "dragleave", "drop"]) {
    addEventListener(kind, (event) => {
      event.preventDefault();
      document.body.classList.toggle("dropping", kind === "dragover");
      if (kind === "drop") upload(event.dataTransfer.files);
    });
  }
  return () => picker.click();
}

/** Returns what `use` returns. If the browser keeps nothing, warns, and calls `whenFull` if that is why. */
function withStorage(use, whenFull) {
  try {
    shell.warn("");
    return use();
  } catch (error) {
    const isFull = error.name === "QuotaExceededError";
    const why = isFull ? "is full" : "is switched off";
    shell.warn(`This browser's storage ${why}, so a reload loses your run. Download it to keep it.`);
    if (isFull) whenFull?.();
  }
}

async function start() {
  const app = newWorker();
  const send = (kind, value) => app.postMessage(JSON.stringify([kind, value]));
  const end = (sentence, details) => (app.terminate(), shell.showEnd(sentence, details));
  app.onerror = () => end("The page could not load its scripts.");
  shell.addToolbar({
    ...shell.appButtons(send),
    "Open file…": ["Open a scenario from this computer", acceptUploads(send)],
  });
  shell.addTouchKeys(send);
  shell.keepBrowserKeys();
  const [downloads, terminal] = await Promise.all([downloadPython(), openTerminal()]);
  shell.showProgress("Starting Python…", 0.65);

  const storage = new Storage();
  const searchers = new Searchers(
    () => {
      const worker = newWorker();
      worker.postMessage(downloads);
      return worker;
    },
    (update) => send("searched", update),
  );
  let place, watchdog;
  const remember = () => {
    const journal = storage.nameOf(JOURNALS + place.journal).slice(JOURNALS.length);
    if (history.state?.link !== place.link || history.state.journal !== journal) {
      shell.rememberPlace({ ...place, journal });
    }
  };
  const handlers = {
    opening() {
      shell.showProgress("Opening…", 0.9);
      watchdog = setTimeout(() => end("This link takes too long to open."), MAX_OPENING_SECONDS * 1000);
    },
    output(data) {
      clearTimeout(watchdog);
      terminal.write(data, shell.uncover);
    },
    place: (now) => ((place = now), remember()),
    store(changes) {
      withStorage(
        () => storage.store(changes),
        () => send("full", ""),
      );
      if (place) remember();
    },
    keys: shell.showKeys,
    copy: shell.copy,
    link: shell.copyLink,
    download: ({ name, text }) => shell.download(URL.createObjectURL(new Blob([text])), name),
    search: (request) => searchers.search(request),
    "stop-search": (number) => searchers.stop(number),
    ended: (details) => end("A bug ended the app. Your run is kept up to its last step.", details),
  };
  app.onmessage = ({ data }) => {
    const [kind, value] = JSON.parse(data);
    handlers[kind](value);
  };
  const arrival = { width: terminal.cols, height: terminal.rows, ...shell.arrival() };
  app.postMessage({ ...downloads, start: { arrival, stored: withStorage(() => storage.load()) ?? {} } });
  const passNews = () => send("stored", storage.takeNews());
  addEventListener("storage", passNews);
  addEventListener("pageshow", (event) => event.persisted && passNews()); // it got no events meanwhile
  addEventListener("beforeunload", (event) => storage.hasUnsaved && event.preventDefault());
  terminal.onData((data) => send("stdin", data));
  terminal.onResize(({ cols, rows }) => send("resize", { width: cols, height: rows }));
}

if (self.WebAssembly && self.DecompressionStream) {
  start().catch((error) => shell.showEnd("The playground could not be downloaded.", error.message));
} else {
  shell.showEnd("This browser is too old, or has WebAssembly switched off.");
}
