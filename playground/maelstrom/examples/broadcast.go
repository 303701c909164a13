// Workload broadcast.  Each node sends all its values to its neighbours twice a second.
package main

import (
	"encoding/json"
	"log"
	"os"
	"sync"
	"time"
)

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body struct {
		Type     string              `json:"type"`
		MsgID    int                 `json:"msg_id"`
		NodeID   string              `json:"node_id"`
		Topology map[string][]string `json:"topology"`
		Message  int                 `json:"message"`
		Messages []int               `json:"messages"`
	} `json:"body"`
}

type object = map[string]any

var (
	mutex      sync.Mutex
	id         string
	neighbours []string
	seen       = map[int]bool{}
)

func send(dest string, body object) {
	if err := json.NewEncoder(os.Stdout).Encode(object{"src": id, "dest": dest, "body": body}); err != nil {
		log.Fatal(err)
	}
}

func values() []int {
	all := []int{}
	for value := range seen {
		all = append(all, value)
	}
	return all
}

func gossip() {
	mutex.Lock()
	defer mutex.Unlock()
	for _, peer := range neighbours {
		if len(seen) > 0 {
			send(peer, object{"type": "gossip", "messages": values()})
		}
	}
}

func handle(request message) {
	mutex.Lock()
	defer mutex.Unlock()
	body := request.Body
	reply := object{"type": body.Type + "_ok", "in_reply_to": body.MsgID}
	switch body.Type {
	case "init":
		id = body.NodeID
	case "topology":
		neighbours = body.Topology[id]
	case "broadcast":
		seen[body.Message] = true
	case "read":
		reply["messages"] = values()
	case "gossip":
		for _, value := range body.Messages {
			seen[value] = true
		}
		return
	}
	send(request.Src, reply)
}

func main() {
	go func() {
		for range time.Tick(500 * time.Millisecond) {
			gossip()
		}
	}()
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var request message
		if err := input.Decode(&request); err != nil {
			log.Fatal(err)
		}
		handle(request)
	}
}
