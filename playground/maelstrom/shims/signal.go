// Package signal replaces os/signal in a build for WASI, where no signal ever arrives.
// The real package waits for one in a busy loop, so the program would never come to rest.
package signal

import (
	"context"
	"os"
	"syscall"
)

var ignored [65]bool

// setIgnored applies to all signals if none is given.
func setIgnored(value bool, signals []os.Signal) {
	for number := range ignored {
		isMeant := len(signals) == 0
		for _, signal := range signals {
			isMeant = isMeant || signal == syscall.Signal(number)
		}
		if isMeant {
			ignored[number] = value
		}
	}
}

func Notify(c chan<- os.Signal, signals ...os.Signal) {
	if c == nil {
		panic("os/signal: Notify using nil channel")
	}
	setIgnored(false, signals)
}

func Stop(c chan<- os.Signal) {}

func Reset(signals ...os.Signal) {}

func Ignore(signals ...os.Signal) { setIgnored(true, signals) }

func Ignored(signal os.Signal) bool {
	number, ok := signal.(syscall.Signal)
	return ok && int(number) < len(ignored) && ignored[number]
}

func NotifyContext(parent context.Context, signals ...os.Signal) (context.Context, context.CancelFunc) {
	setIgnored(false, signals)
	return context.WithCancel(parent)
}
