// Keeps a visitor's journals and files in localStorage, whose writes are done when they return.

// Several sites may share an origin, such as the courses of one lecturer.
const PREFIX = `playground:${location.pathname.replace(/index\.html$/, "")}:`;

export class Storage {
  #seen = new Map(); // what this tab last read or wrote, by its name in the storage
  #moved = new Map(); // the name in the storage of each file that had a conflict

  /** Returns all stored files by name. Throws if the browser allows no storage. */
  load() {
    for (const key of Object.keys(localStorage).filter((key) => key.startsWith(PREFIX))) {
      this.#seen.set(key.slice(PREFIX.length), localStorage.getItem(key));
    }
    return Object.fromEntries(this.#seen);
  }

  /** Returns the name under which a file is stored. */
  nameOf(file) {
    return this.#moved.get(file) ?? file;
  }

  /** Writes files, and deletes those that are null. Throws if the storage is full. */
  store(changes) {
    for (const [file, text] of Object.entries(changes)) {
      const name = this.nameOf(file);
      const stored = localStorage.getItem(PREFIX + name);
      // Another tab has changed this file since, and its work must survive.
      const conflict = stored !== null && stored !== this.#seen.get(name) && !name.endsWith(".txt");
      if (text === null) {
        if (!conflict) localStorage.removeItem(PREFIX + name);
        continue;
      }
      if (conflict) this.#moved.set(file, this.#unused(name));
      // Each tab adds the lessons that were finished in it.
      const lines = name.endsWith("/completed.txt") && new Set(`${stored ?? ""}${text}`.match(/.+\n/g));
      localStorage.setItem(PREFIX + this.nameOf(file), lines ? [...lines].join("") : text);
      this.#seen.set(this.nameOf(file), text);
    }
  }

  #unused(name) {
    for (let number = 2; ; number++) {
      const other = name.replace(/(\.\w+)$/, `-${number}$1`);
      if (localStorage.getItem(PREFIX + other) === null) return other;
    }
  }
}
