#!/usr/bin/env ruby
# Workload g-set.  Every node sends its whole set to a random peer, five times a second.
require "json"

lock = Mutex.new
elements = []
id, peers = nil, []
send_to = ->(dest, body) { STDOUT.puts(JSON.generate(src: id, dest: dest, body: body)) }
STDOUT.sync = true

Thread.new do
  loop do
    sleep 0.2
    lock.synchronize do
      send_to.(peers.sample, type: "merge", elements: elements) if peers.any? && elements.any?
    end
  end
end

STDIN.each_line do |line|
  src, body = JSON.parse(line).values_at("src", "body")
  lock.synchronize do
    reply = { type: "#{body["type"]}_ok", in_reply_to: body["msg_id"] }
    case body["type"]
    when "init" then id, peers = body["node_id"], body["node_ids"] - [body["node_id"]]
    when "add" then elements |= [body["element"]]
    when "merge" then elements |= body["elements"]
    when "read" then reply[:value] = elements
    end
    send_to.(src, reply) if body["msg_id"]
  end
end
