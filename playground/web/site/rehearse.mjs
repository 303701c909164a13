// Runs playground.web.wasm.rehearsal under Node.js: node rehearse.mjs PYODIDE SOURCE OUT
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

process.on("uncaughtException", (error) => {
  console.error(error.message ?? error); // without the line of minified code that Node.js quotes
  process.exit(1);
});

const [runtime, source, out] = process.argv.slice(2);
const { loadPyodide } = await import(pathToFileURL(join(runtime, "pyodide.mjs")));
const python = await loadPyodide({ indexURL: runtime });

for (const [inside, root] of [
  ["/lib/python3.14/site-packages", join(source, "lib/python3.14/site-packages")],
  ["/mnt/home", join(source, "home/pyodide")],
  ["/mnt/out", out],
]) {
  python.FS.mkdirTree(inside);
  python.FS.mount(python.FS.filesystems.NODEFS, { root }, inside);
}
const problem = await python.runPythonAsync(`
import shutil
shutil.copytree("/mnt/home", "/home/pyodide", dirs_exist_ok=True)  # the app writes a journal there
from playground.web.wasm.rehearsal import rehearse
await rehearse("/mnt/out")
`);
writeFileSync(join(out, "problem.txt"), problem);
process.exit(0); // the app's timers would keep Node.js waiting
