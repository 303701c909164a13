// Reads the name of a probe, and prints what it observes. See test_shims.py.
package main

import (
	"bufio"
	"context"
	secure "crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/bits"
	"math/rand"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"
)

type list = []any

var (
	probes  = map[string]func() any{}
	input   = bufio.NewReader(os.Stdin)
	started = time.Now().UnixNano()
)

func probe(name string, observe func() any) { probes[name] = observe }

func panics(call func()) (did bool) {
	defer func() { did = recover() != nil }()
	call()
	return
}

// countBits returns how many bits take both values.
func countBits(draw func() uint64) int {
	var ones, zeros uint64
	for round := 0; round < 200; round++ {
		value := draw()
		ones, zeros = ones|value, zeros|^value
	}
	return bits.OnesCount64(ones & zeros)
}

func drawSecure() (value uint64) {
	binary.Read(secure.Reader, binary.BigEndian, &value)
	return
}

func main() {
	signals := make(chan os.Signal, 1)
	probe("clock_time_get", func() any {
		before := time.Now()
		time.Sleep(10 * time.Millisecond)
		wall := time.Now().UnixNano() - before.UnixNano()
		return list{before.Year() > 2020, time.Since(before) >= 10*time.Millisecond, wall >= 9e6}
	})
	probe("poll_oneoff", func() any {
		time.Sleep(-1)
		ticker, never := time.NewTicker(time.Millisecond), time.NewTimer(1000*time.Hour)
		defer ticker.Stop()
		first, second := <-ticker.C, <-ticker.C
		limited, cancel := context.WithTimeout(context.Background(), time.Millisecond)
		defer cancel()
		<-limited.Done()
		return list{second.After(first), never.Stop(), limited.Err().Error()}
	})
	probe("sched_yield", func() any { return panics(runtime.Gosched) })
	probe("random_get", func() any {
		count, err := secure.Read(make([]byte, 70000))
		return list{countBits(drawSecure), countBits(rand.Uint64), count, err}
	})
	probe("getpid", func() any { return list{os.Getpid() > 3, os.Getpid() == syscall.Getpid()} })
	probe("args_get", func() any { return len(os.Args) })
	probe("environ_get", func() any {
		_, isSet := os.LookupEnv("NO_SUCH_VARIABLE")
		return list{os.Getenv("TZ"), os.Getenv("PATH"), isSet}
	})
	probe("fd_read of stdin", func() any {
		start := make([]byte, 2)
		count, err := os.Stdin.Read(start)
		rest, _ := input.ReadString('d')
		input.ReadByte()
		return list{count, err, string(start), rest}
	})
	probe("fd_write", func() any {
		count, err := os.Stdout.WriteString(strings.Repeat(" ", 200000))
		logged, _ := os.Stderr.WriteString("é\n")
		return list{count, err, logged}
	})
	probe("fd_filestat_get", func() any {
		about, err := os.Stdin.Stat()
		return list{err, err == nil && about.Mode()&os.ModeCharDevice == 0}
	})
	probe("path_filestat_get", func() any {
		_, err := os.Stat("missing")
		return errors.Is(err, fs.ErrNotExist)
	})
	probe("path_open", func() any {
		_, missing := os.Open("missing")
		file, err := os.OpenFile("node.log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		count, _ := file.WriteString("text\n")
		return list{errors.Is(missing, fs.ErrNotExist), err, count, file.Sync(), file.Close()}
	})
	probe("path_unlink_file", func() any { return list{os.WriteFile("old", nil, 0o600), os.Remove("old")} })
	probe("path_create_directory", func() any { return os.MkdirAll("logs/node", 0o700) })
	probe("signal.Ignore", func() any {
		signal.Ignore(syscall.SIGTERM)
		return list{signal.Ignored(syscall.SIGTERM), signal.Ignored(syscall.SIGTRAP)}
	})
	probe("signal.Notify", func() any {
		signal.Ignore(syscall.SIGTERM)
		signal.Notify(signals, syscall.SIGTERM)
		return list{len(signals), signal.Ignored(syscall.SIGTERM), panics(func() { signal.Notify(nil) })}
	})
	probe("signal.Stop", func() any { return panics(func() { signal.Stop(signals); signal.Stop(nil) }) })
	probe("signal.Reset", func() any { return panics(func() { signal.Reset(syscall.SIGTERM) }) })
	probe("signal.NotifyContext", func() any {
		notified, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		before := notified.Err()
		stop()
		return list{before, notified.Err().Error()}
	})
	probe("values", func() any {
		return map[string]any{
			"pid": os.Getpid(), "clock at the start": started, "clock in init": time.Now().UnixNano(),
			"random": list{rand.Uint64(), drawSecure()},
		}
	})
	for {
		line, err := input.ReadString('\n')
		if err != nil {
			return
		}
		name := strings.TrimSpace(line)
		if strings.HasSuffix(name, "stdin") {
			fmt.Println(`"ready"`)
		}
		json.NewEncoder(os.Stdout).Encode(probes[name]())
	}
}
