// The web workers that search. Starting one takes seconds, so they are reused.

export class Searchers {
  #idle = [];
  #busy = new Map(); // by the number of the request

  /** `start` returns a new worker, and `reply` hands an update to the app. */
  constructor(start, reply) {
    this.start = start;
    this.reply = reply;
  }

  search({ number, request }) {
    const searcher = this.#idle.pop() ?? this.#started();
    Object.assign(searcher, { number, request });
    this.#busy.set(number, searcher);
    if (searcher.ready) searcher.worker.postMessage(request);
  }

  stop(number) {
    const searcher = this.#busy.get(number);
    if (!searcher) return;
    this.#busy.delete(number);
    searcher.number = null;
    // Running Python can only be stopped with its worker. One that is still starting is kept.
    if (searcher.ready) searcher.worker.terminate();
    else this.#idle.push(searcher);
  }

  #started() {
    const searcher = { worker: this.start(), ready: false };
    const lost = (reason) => {
      searcher.worker.terminate();
      this.#idle = this.#idle.filter((other) => other !== searcher);
      if (this.#busy.delete(searcher.number)) this.reply({ number: searcher.number, lost: reason });
    };
    searcher.worker.onerror = () => lost("its worker could not start; reload the page");
    searcher.worker.onmessage = ({ data }) => {
      const [kind, value] = JSON.parse(data);
      const { number } = searcher;
      if (kind === "ended") return lost(value.trim().split("\n").at(-1));
      if (kind === "ready") searcher.ready = true;
      if (!this.#busy.has(number)) return;
      if (kind === "ready") return searcher.worker.postMessage(searcher.request);
      if (kind === "answer") {
        this.#busy.delete(number);
        this.#idle.push(searcher);
      }
      if (kind === "answer" || kind === "progress") this.reply({ number, update: value });
    };
    return searcher;
  }
}
