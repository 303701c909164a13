// The page around the terminal, on the static site and on the server: the toolbar, the clipboard,
// downloads, and the place that a reload resumes.

const $ = (id) => document.getElementById(id);

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

export function focusTerminal() {
  document.querySelector(".xterm-helper-textarea")?.focus();
}

/** Adds the toolbar. `buttons` maps each label to its tooltip and its action. */
export function addToolbar(buttons) {
  const made = Object.entries(buttons).map(([label, [title, act]]) =>
    element("button", { title, onclick: () => (focusTerminal(), act()) }, label),
  );
  document.body.prepend(element("nav", {}, element("output", { id: "warning" }), ...made));
}

/** Returns the buttons that every app answers. */
export function appButtons(send) {
  return {
    Menu: ["Choose another protocol or scenario", () => send("action", "menu")],
    "Copy link": ["Copy a link to this run", () => send("action", "link")],
    Download: ["Save this run as a scenario file", () => send("action", "save")],
  };
}

export function warn(sentence) {
  Object.assign($("warning"), { textContent: sentence, title: sentence });
}

/** Leaves the browser its keys for reloading, zooming, pasting, full screen and its tools. */
export function keepBrowserKeys() {
  const keep = (event) => {
    const chord = (event.ctrlKey || event.metaKey) && /^[-+=0lv]$/i.test(event.key);
    if (chord || /^F(5|11|12)$/.test(event.key)) event.stopPropagation();
  };
  addEventListener("keydown", keep, true);
  $("terminal").addEventListener("contextmenu", (event) => event.shiftKey || event.preventDefault());
  addEventListener("mouseup", (event) => event.target.closest?.("dialog, #cover") || focusTerminal());
}

// ---- links and reloads

/** Returns the link to open, and after a reload the journal to resume. */
export function arrival() {
  // A new fragment is a new link, but does not load the page by itself.
  addEventListener("hashchange", () => location.reload());
  const { link = location.search + location.hash, journal = "" } = history.state ?? {};
  return { link, journal };
}

let firstAddress;

/** Remembers the app's place. The address bar keeps its link until something else is opened. */
export function rememberPlace(place) {
  firstAddress ??= place.address;
  if (place.address !== firstAddress) firstAddress = false;
  const address = firstAddress === false ? pageAddress(place.address) : location.href;
  history.replaceState(place, "", address);
}

function pageAddress(suffix) {
  const address = new URL(location.pathname + suffix, location.href);
  const fontSize = new URLSearchParams(location.search).get("fontsize");
  if (fontSize) address.searchParams.set("fontsize", fontSize);
  return address;
}

/** Returns the font size that the address asks for, or one at which the app fits the window. */
export function fontSize() {
  const wanted = Number(new URLSearchParams(location.search).get("fontsize"));
  if (wanted >= 6 && wanted <= 72) return wanted;
  return Math.max(9, Math.min(16, Math.floor(Math.min(innerWidth / 76, innerHeight / 42))));
}

// ---- what the app hands over

/** Copies text. Where the browser refuses, as over plain HTTP, it is shown to be copied by hand. */
export async function copy(text, confirmation) {
  try {
    await navigator.clipboard.writeText(text);
    if (confirmation) showText(confirmation, text);
  } catch {
    showText("Copy this with ctrl+c or ⌘C.", text);
  }
}

export function copyLink(suffix) {
  copy(location.origin + location.pathname + suffix, "This link is on the clipboard.");
}

function showText(heading, value) {
  document.querySelector("dialog")?.remove();
  const field = element("textarea", { value, readOnly: true, ariaLabel: heading });
  const close = element("button", { onclick: () => dialog.close() }, "Close");
  const dialog = element("dialog", { onclose: () => (dialog.remove(), focusTerminal()) });
  dialog.append(element("p", {}, heading), field, close);
  field.onkeydown = (event) => event.key === "Enter" && (event.preventDefault(), dialog.close());
  document.body.append(dialog);
  dialog.showModal();
  field.select();
}

export function download(href, name = "") {
  element("a", { href, download: name }).click();
}

// ---- the cover, while the app starts and after it has ended

/** The bar is never indeterminate, as its animation would take CPU time from the start. */
export function showProgress(sentence, fraction) {
  if ($("ways-on")) return;
  $("status").textContent = sentence;
  $("progress").value = fraction;
}

export function uncover() {
  if ($("cover").hidden || $("ways-on")) return;
  $("cover").hidden = true;
  $("cover").querySelector("img")?.remove();
  focusTerminal();
}

/** Says why the app has ended. Only the first reason is shown. */
export function showEnd(sentence, details) {
  if ($("ways-on")) return;
  const toMenu = () => (history.replaceState({ link: "" }, "", pageAddress("")), location.reload());
  const ways = element("div", { id: "ways-on" }, element("button", { onclick: () => location.reload() }, "Try again"));
  if (history.state?.link || location.search) ways.append(element("button", { onclick: toMenu }, "Open the menu"));
  if (details) ways.prepend(element("pre", {}, details));
  $("status").textContent = sentence;
  $("progress").replaceWith(ways);
  $("cover").hidden = false;
}
