// Keeps a visitor's journals and files in localStorage, whose writes are done when they return.

// Several sites may share an origin, such as the courses of one lecturer.
const PREFIX = `playground:${location.pathname.replace(/index\.html$/, "")}:`;

const MAX_TYPED_LINES = 500;

const splitLines = (text) => (text?.match(/.+/g) ?? []).map((line) => `${line}\n`);
const addNewLines = (stored, own) => [...new Set([...stored, ...own])];

/** For each file that all tabs add to: how the stored lines and a tab's own are combined. */
const MERGES = {
  "data/completed.txt": addNewLines,
  "data/claimed.txt": addNewLines,
  "data/answers.txt": addNewLines,
  "data/typed.txt": (stored, own) => [...stored.filter((line) => !own.includes(line)), ...own].slice(-MAX_TYPED_LINES),
};

/** A journal that replaces another has the same last part in its name. */
const runOf = (file) => file.split(/[/_]/).at(-1);

function readAll() {
  const keys = Object.keys(localStorage).filter((key) => key.startsWith(PREFIX));
  return new Map(keys.map((key) => [key.slice(PREFIX.length), localStorage.getItem(key)]));
}

export class Storage {
  #seen = new Map(); // what this tab last read or wrote, by its name in the storage
  #moved = new Map(); // the name in the storage of each file that had a conflict
  #unsaved = {}; // the changes that are still to be written

  /** Returns all stored files by name. Throws if the browser allows no storage. */
  load() {
    this.#seen = readAll();
    return Object.fromEntries(this.#seen);
  }

  /** Returns the journals and the progress that other tabs have changed; null for a deleted file. */
  takeNews() {
    const stored = readAll();
    const news = {};
    for (const name of new Set([...stored.keys(), ...this.#seen.keys()])) {
      const isChanged = stored.get(name) !== this.#seen.get(name);
      if (!isChanged || !name.startsWith("data/") || name in this.#unsaved || this.#moved.has(name)) continue;
      news[name] = stored.get(name) ?? null;
      this.#seen.set(name, stored.get(name));
    }
    return news;
  }

  get hasUnsaved() {
    return Object.keys(this.#unsaved).length > 0;
  }

  /** Returns the name under which a file is stored. */
  nameOf(file) {
    return this.#moved.get(file) ?? file;
  }

  /**
   * Writes files, and deletes those that are null. Throws if the storage is full; what did not fit
   * is tried again with the next changes.
   */
  store(changes) {
    let failure;
    Object.assign(this.#unsaved, changes);
    // Deletions make room, and progress gets it before runs do. But a run's earlier journal stays
    // until the one that replaces it is stored.
    const isReplaced = (file) =>
      Object.entries(this.#unsaved).some(([other, text]) => text !== null && runOf(other) === runOf(file));
    const rank = (file, text) => (text === null ? (isReplaced(file) ? 3 : 0) : MERGES[file] ? 1 : 2);
    for (const [file, text] of Object.entries(this.#unsaved).sort((a, b) => rank(...a) - rank(...b))) {
      if (text === null && isReplaced(file)) continue;
      try {
        this.#write(file, text);
        delete this.#unsaved[file];
      } catch (error) {
        failure = error;
      }
    }
    if (failure) throw failure;
  }

  #write(file, text) {
    const name = this.nameOf(file);
    const stored = localStorage.getItem(PREFIX + name);
    if (MERGES[name]) {
      localStorage.setItem(PREFIX + name, MERGES[name](splitLines(stored), splitLines(text)).join(""));
      return;
    }
    // Another tab has changed this file since, and its work must survive.
    const conflict = stored !== null && stored !== this.#seen.get(name);
    if (text === null) {
      if (!conflict) localStorage.removeItem(PREFIX + name);
      return;
    }
    const target = conflict ? this.#unused(name) : name;
    localStorage.setItem(PREFIX + target, text);
    if (conflict) this.#moved.set(file, target);
    this.#seen.set(target, text);
  }

  #unused(name) {
    for (let number = 2; ; number++) {
      const other = name.replace(/(\.\w+)$/, `-${number}$1`);
      if (localStorage.getItem(PREFIX + other) === null) return other;
    }
  }
}
