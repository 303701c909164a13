// A web worker that starts Python from the page's downloads, and then runs the app or searches.

import createPyodideModule from "./pyodide-asm.js";
import { loadPyodide } from "./pyodide.js";

const STANDARD_LIBRARY = "/lib/python314.zip";
const ENVIRONMENT = { TERM: "xterm-256color", COLORTERM: "truecolor" };

const send = (kind, value) => postMessage(JSON.stringify([kind, value]));
const ended = (error) => send("ended", String(error?.message ?? error));

/** Returns the files that `site/pack.py` packed, by path. */
async function unpack(blob) {
  const bytes = new Uint8Array(await blob.arrayBuffer());
  let offset = bytes.indexOf(10) + 1;
  const index = JSON.parse(new TextDecoder().decode(bytes.subarray(0, offset)));
  return new Map(index.map(([path, size]) => [path, bytes.subarray(offset, (offset += size))]));
}

async function startPython({ wasm, packed, pyodide }) {
  const unpacking = unpack(packed);
  // Pyodide fetches these two files itself, but the page has them already.
  self.fetch = async (url) =>
    String(url).endsWith(".wasm")
      ? new Response(wasm, { headers: { "Content-Type": "application/wasm" } })
      : new Response((await unpacking).get(STANDARD_LIBRARY));
  const here = new URL(".", location).href;
  const python = await loadPyodide({
    indexURL: here,
    packageBaseUrl: here,
    lockFileContents: { info: pyodide, packages: {} },
    createPyodideModule,
    env: ENVIRONMENT,
  });
  python._api.on_fatal = ended;
  for (const [path, content] of await unpacking) {
    if (path === STANDARD_LIBRARY) continue;
    python.FS.mkdirTree(path.slice(0, path.lastIndexOf("/")));
    python.FS.writeFile(path, content, { canOwn: true });
  }
  return python;
}

async function runApp(python, start, waiting) {
  python.runPython("import gc; gc.disable()"); // until the app has loaded its modules
  const { main } = python.pyimport("playground.web.wasm.main");
  send("opening");
  await main(JSON.stringify(start), (message) => postMessage(message), (borrowed) => {
    const receive = borrowed.copy();
    waiting.forEach((data) => receive(data));
    onmessage = ({ data }) => receive(data);
  });
}

function runSearcher(python) {
  const { answer } = python.pyimport("playground.web.wasm.searcher");
  onmessage = ({ data }) => {
    try {
      send("answer", answer(data, (update) => send("progress", update)));
    } catch (error) {
      ended(error);
    }
  };
  send("ready");
}

onmessage = async ({ data: { start, ...downloads } }) => {
  const waiting = [];
  onmessage = ({ data }) => waiting.push(data);
  try {
    const python = await startPython(downloads);
    await (start ? runApp(python, start, waiting) : runSearcher(python));
  } catch (error) {
    ended(error);
  }
};
