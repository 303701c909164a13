#!/usr/bin/env node
// Workload broadcast.  Each node repeats what its neighbours have not acknowledged.
const seen = new Set();
const unacknowledged = new Map(); // neighbour: set of values
let id;

const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));

function learn(messages, from) {
  for (const message of messages.filter((each) => !seen.has(each))) {
    seen.add(message);
    unacknowledged.forEach((values, peer) => peer !== from && values.add(message));
    console.error('learns', message);
  }
}

const handlers = {
  init: (body) => { id = body.node_id; },
  topology: (body) => body.topology[id].forEach((peer) => unacknowledged.set(peer, new Set())),
  broadcast: (body) => learn([body.message]),
  read: () => ({ messages: [...seen] }),
  gossip: ({ messages }, src) => {
    learn(messages, src);
    send(src, { type: 'gossip_ok', messages });
  },
  gossip_ok: (body, src) => body.messages.forEach((each) => unacknowledged.get(src).delete(each)),
};

setInterval(() => {
  unacknowledged.forEach((values, peer) => {
    if (values.size) send(peer, { type: 'gossip', messages: [...values] });
  });
}, 300);

require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const fields = handlers[body.type](body, src);
  if ('msg_id' in body) send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
});
