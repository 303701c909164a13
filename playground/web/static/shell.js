// The page around the terminal, on the static site and on the server: the toolbar, the clipboard,
// downloads, and the place that a reload resumes.

const FONT_SIZE = 15;
const MIN_SIZE = { width: 40, height: 19.5 }; // in font sizes: the app's 60 columns and 16 rows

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

let sendKey;

/** On a touch screen, reserves room below the terminal for the app's keys. Call it before sizing. */
export function addTouchKeys(send) {
  if (!matchMedia("(pointer: coarse)").matches) return;
  sendKey = (action) => send("action", `key ${action}`);
  document.body.classList.add("touch");
  document.body.append(element("div", { id: "keys" }));
}

/** Shows the keys that the app offers, each [key, label, action]. A button under a finger stays. */
export function showKeys(keys) {
  if (!sendKey) return;
  const bar = $("keys");
  const old = new Map([...bar.children].map((button) => [button.value, button]));
  const buttons = keys.map(([key, label, value]) => {
    const button = old.get(value) ?? element("button", { value, onclick: () => sendKey(value) });
    old.delete(value);
    if (button.textContent !== key + label) button.replaceChildren(element("kbd", {}, key), label);
    return button;
  });
  old.forEach((button) => button.remove());
  buttons.forEach((button, at) => bar.children[at] === button || bar.insertBefore(button, bar.children[at] ?? null));
}

export function warn(sentence) {
  Object.assign($("warning"), { textContent: sentence, title: sentence });
}

/** The server's page has no handle on its terminal, but that cancels a copy event if it has text. */
function hasSelection() {
  const probe = new ClipboardEvent("copy", { cancelable: true });
  return document.querySelector(".xterm")?.dispatchEvent(probe) === false;
}

/** Leaves the browser its keys for reloading, zooming, the clipboard, full screen and its tools. */
export function keepBrowserKeys() {
  const keepIf = (kind, test) => addEventListener(kind, (event) => test(event) && event.stopPropagation(), true);
  keepIf("keydown", ({ key, ctrlKey, metaKey }) => {
    if (!ctrlKey && !metaKey) return /^F(5|11|12)$/.test(key);
    return /^([-+=0lv]|F5)$/i.test(key) || (/^(c|Insert)$/i.test(key) && hasSelection());
  });
  keepIf("wheel", (event) => event.ctrlKey);
  // The terminal would report the movement to the app, and any input clears its selection.
  keepIf("mousemove", (event) => !event.buttons && hasSelection());
  $("terminal").addEventListener("contextmenu", (event) => event.shiftKey || event.preventDefault());
  addEventListener("mouseup", (event) => event.target.closest?.("dialog, #cover, #keys") || focusTerminal());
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
  if (wantedFontSize()) address.searchParams.set("fontsize", wantedFontSize());
  return address;
}

function wantedFontSize() {
  const wanted = Number(/[?&;]fontsize=([\d.]*\d)/.exec(location.search)?.[1]);
  return wanted >= 6 && wanted <= 72 ? wanted : 0;
}

/**
 * Returns the font size that the address asks for, or else the usual one.
 * A size that follows the window would cancel the browser's zoom, so it shrinks only if it must.
 */
export function fontSize() {
  const { clientWidth, clientHeight } = $("terminal");
  const largest = Math.floor(Math.min(clientWidth / MIN_SIZE.width, clientHeight / MIN_SIZE.height));
  return wantedFontSize() || Math.max(9, Math.min(FONT_SIZE, largest));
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
  field.onkeydown = (event) => {
    if (event.key !== "Enter") return; // a handler that returns false cancels its key
    event.preventDefault();
    dialog.close();
  };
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
