// The page of `playground serve`. Textual's script draws the terminal and opens the socket, once
// the page has loaded. It offers no hooks, so this gives it a WebSocket class that has them.

import * as shell from "./shell.js";

const RECONNECT_SECONDS = 3;

const sizes = JSON.parse(document.getElementById("sizes").textContent); // null unless following
const terminal = document.getElementById("terminal");
let socket;

/** Returns the secret by which the server finds this browser's journals and files again. */
function visitorToken() {
  const fresh = crypto.getRandomValues(new Uint32Array(4)).join("-");
  try {
    return (localStorage["playground:visitor"] ??= fresh);
  } catch {
    shell.warn("This browser's storage is switched off, so a reload loses your run.");
    return "";
  }
}

function setUpVisitor() {
  const send = (...message) => socket?.send(JSON.stringify(message));
  shell.addToolbar(shell.appButtons(send));
  shell.addTouchKeys(send);
  terminal.dataset.fontSize = shell.fontSize();
  return { visitor: visitorToken(), ...shell.arrival(), ...(history.state && { resumed: 1 }) };
}

/** All followers get the same grid of characters, which is scaled to the window. */
function setUpFollower() {
  const [columns, rows] = Math.min(innerWidth, 2 * innerHeight) >= 900 ? sizes[0] : sizes[1];
  const fontSize = Math.max(8, Math.round(Math.min(innerWidth / columns / 0.6, innerHeight / rows / 1.2)));
  terminal.dataset.fontSize = fontSize;
  Object.assign(terminal.style, {
    top: "0",
    width: `${(columns + 4) * fontSize * 0.65}px`,
    height: `${(rows + 1) * fontSize * 1.4}px`,
    transformOrigin: "0 0",
    pointerEvents: "none",
  });
  const scale = () => {
    const screen = terminal.querySelector(".xterm-screen");
    const width = (screen.offsetWidth * columns) / socket.grid.get("width");
    const height = (screen.offsetHeight * rows) / socket.grid.get("height");
    const { clientWidth, clientHeight } = document.documentElement;
    const factor = Math.min(clientWidth / width, clientHeight / height);
    terminal.style.clipPath = `xywh(0 0 ${width}px ${height}px)`;
    terminal.style.transform = `translateX(${(clientWidth - width * factor) / 2}px) scale(${factor})`;
  };
  addEventListener("resize", scale);
  addEventListener("load", () => setTimeout(scale));
  return {};
}

/** A follower has nothing to lose, so it comes back as soon as the server answers. */
function reconnect() {
  const later = () => setTimeout(retry, RECONNECT_SECONDS * 1000 * (1 + Math.random()));
  const retry = () => fetch(".", { method: "HEAD" }).then((r) => (r.ok ? location.reload() : later()), later);
  later();
}

const handlers = {
  place: shell.rememberPlace,
  keys: shell.showKeys,
  copy: shell.copy,
  link: shell.copyLink,
  deliver_file_start: (key) => shell.download(`download/${key}`),
  ended: shell.showEnd,
};

// Textual's script would obey these two parameters, which can only be another site's.
const query = location.search.replace(/([?&])(delay|ping)=/g, "$1_$2=");
if (query !== location.search) history.replaceState(history.state, "", query + location.hash);

shell.keepBrowserKeys();
const parameters = sizes ? setUpFollower() : setUpVisitor();
terminal.dataset.sessionWebsocketUrl = new URL("ws", location).href.replace(/^http/, "ws");

window.WebSocket = class extends WebSocket {
  constructor(url) {
    super(`${url}&${new URLSearchParams(parameters)}`);
    socket = this;
    this.grid = new URL(url).searchParams;
    let opened = false;
    this.addEventListener("open", () => (opened = true));
    this.addEventListener("message", (event) => {
      if (typeof event.data !== "string") return shell.uncover();
      const [kind, value] = JSON.parse(event.data);
      event.stopImmediatePropagation(); // Textual would ask for downloads at the root of the site
      handlers[kind]?.(value);
    });
    this.addEventListener("close", () => {
      const refused =
        "The server refused this page, or a proxy does not pass WebSockets on. " +
        "Behind a proxy or an alias, playground serve needs --public-url.";
      shell.showEnd(opened ? "The connection to the server is lost." : refused);
      if (sizes && opened) reconnect();
    });
  }

  send(data) {
    if (this.readyState === WebSocket.OPEN) super.send(data);
  }
};
