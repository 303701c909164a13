# Reads the name of a probe, and prints what it observes. See test_shims.py.
require "json"
require "monitor"
require "securerandom"
require "timeout"

PROBES = {}
def probe(name, &observe) = PROBES[name] = observe

def attempt
  yield
rescue StandardError => error
  error.class.name
end

def attempt_each(*forms) = forms.map { |args| attempt { yield(*args) } }

# Returns how many bits of an integer take both values.
def count_bits(&draw)
  values = Array.new(200, &draw)
  (values.reduce(:|) & ~values.reduce(:&)).to_s(2).count("1")
end

# Returns a thread that has begun to wait in the block.
def start_waiting
  has_begun = false
  thread = Thread.new { (has_begun = true) && yield }
  sleep 0.001 until has_begun && thread.stop?
  thread
end

probe("srand") { [count_bits { (rand * 2**53).to_i }, count_bits { rand(2**70) }] }
probe("Random.urandom") do
  forms = attempt_each([0], [3], [1.5], [-1], ["1"], []) { |*args| Random.urandom(*args).size }
  [forms, Random.urandom(1).encoding.name, count_bits { SecureRandom.uuid.delete("-").hex }]
end
probe("Process.pid") { [Process.pid.class.name, Process.pid == $$, attempt { Process.pid(1) }] }
probe("Process.kill") { attempt_each([0, Process.pid], [0, $$, $$], [0, "x"]) { |*args| Process.kill(*args) } }

probe("Time.now") do
  before = Time.now
  sleep 0.01
  child = Class.new(Time)
  zones = attempt_each(["+05:00"], ["UTC"], [3600], [nil], ["x"]) { |zone| Time.now(in: zone).utc_offset }
  [Time.now - before >= 0.01, zones, child.now.instance_of?(child), attempt { Time.now(1) }]
end
probe("Time.new") do
  forms = attempt_each([2000], [2000, 1, 2, 3, 4, 5, "+01:00"], [2000, 13]) { |*args| Time.new(*args).to_i }
  [forms, Time.new(in: "+02:00").utc_offset, Time.new(2000, in: "-01:00").to_i, (Time.new - Time.now).abs < 600]
end
probe("Process.clock_gettime") do
  units = [nil, :float_second, :float_millisecond, :float_microsecond, :second, :millisecond, :microsecond, :nanosecond, :x]
  reading = ->(unit) { Process.clock_gettime(Process::CLOCK_REALTIME, unit) }
  before = Process.clock_gettime(Process::CLOCK_MONOTONIC, :microsecond)
  sleep 0.01
  passed = Process.clock_gettime(Process::CLOCK_MONOTONIC, :microsecond) - before
  forms = units.map { |unit| attempt { [reading[unit].class.name, reading[unit].to_i.digits.size] } }
  [forms, passed >= 10_000, attempt { Process.clock_gettime(9999) }]
end

probe("sleep") do
  forms = attempt_each([0], [0.001], [1/1000r], [-1], ["1"], [Float::NAN], [Float::INFINITY]) { |time| sleep(time).class.name }
  [forms, Kernel.sleep(0).class.name, attempt { Timeout.timeout(0.01) { sleep } }]
end
probe("Thread#wakeup") { [start_waiting { sleep.class.name }.wakeup.value, attempt { Thread.new {}.join.wakeup }] }
probe("Thread#run") { start_waiting { sleep(9999) < 9999 }.run.value }

def describe_taking(name)
  [Queue.new, SizedQueue.new(1)].map do |queue|
    seen = [attempt { queue.send(name, true) }, attempt { queue.send(name, true, timeout: 1) }]
    seen += attempt_each([0], [0.001], [-1], ["1"]) { |timeout| queue.send(name, timeout: timeout) }
    seen += [nil, 9999, Float::INFINITY].map do |timeout|
      Thread.new { queue << :item }
      queue.send(name, timeout: timeout)
    end
    seen << queue.close.send(name, timeout: 9999)
  end
end
probe("Queue#pop") { describe_taking(:pop) }
probe("Queue#shift") { describe_taking(:shift) }
probe("Queue#deq") { describe_taking(:deq) }

probe("ConditionVariable#wait") do
  mutex, condition = Mutex.new, ConditionVariable.new
  wait = ->(*args) { mutex.synchronize { condition.wait(mutex, *args).class.name } }
  signalled = [[], [nil], [9999]].map { |args| start_waiting { wait[*args] }.tap { condition.signal }.value }
  monitor = Monitor.new
  [attempt_each([0], [0.001], [-1], ["1"], &wait), signalled, monitor.synchronize { !monitor.new_cond.wait(0.001) }]
end

probe("Thread.new") do
  child = Class.new(Thread) { define_method(:initialize) { |value| super() { value } } }
  values = [Thread.new(1, 2) { |*all| all }, Thread.new([1, 2]) { |_, b| b }, Thread.new(key: 1) { |key:| key }, child.new(3)]
  [values.map(&:value), attempt { Thread.new }]
end
probe("Thread#join") do
  queue = Queue.new
  thread = Thread.new { queue.pop }
  early = attempt_each([0], [0.001], [-1], ["1"]) { |limit| thread.join(limit) }
  queue << 1
  late = [Float::INFINITY, 1, nil].map { |limit| thread.join(limit) == thread }
  [early, late, attempt_each([], [0.001]) { |*limit| Thread.current.join(*limit) }]
end
probe("Thread#value") do
  [Thread.new { 1 }.value, attempt { Thread.new { Thread.current.report_on_exception = false; 1 / 0 }.value }]
end

probe("gets of stdin") { [gets(chomp: true), $_, Kernel.gets(1), gets, gets] }
probe("IO#gets of stdin") do
  before = STDIN.lineno
  read = [STDIN.gets(0), STDIN.gets(",", chomp: true), STDIN.gets(nil, 3), STDIN.gets("\n", 99), STDIN.gets]
  [read, STDIN.lineno - before, attempt { STDIN.gets(:x) }]
end
probe("IO#readline of stdin") { [STDIN.readline(","), STDIN.readline(chomp: true), STDIN.readline("d\n")] }
probe("IO#each_line of stdin") { [STDIN.each_line(",").first, STDIN.each_line(chomp: true).first(3)] }
probe("IO#each of stdin") { [STDIN.each { |line| break line }, STDIN.each(99).first(2)] }
probe("IO#write") { [STDOUT.write, STDOUT.write(" ", " "), STDERR.write(1), (STDOUT << " ") == STDOUT] }
probe("IO#flush") { [STDOUT.flush == STDOUT, STDERR.flush == STDERR, attempt { STDOUT.flush(1) }] }

identity = { pid: Process.pid, "clock at the start": Time.now.to_r }
probe("values") do
  drawn = { "clock in init": Time.now.to_r, random: [rand, SecureRandom.uuid] }
  sleep 0.005
  { **identity, **drawn, "after a timer": Process.clock_gettime(Process::CLOCK_MONOTONIC, :microsecond) }
end

STDOUT.sync = true
while (name = STDIN.gets(chomp: true))
  puts '"ready"' if name.end_with?("stdin")
  puts JSON.generate(PROBES.fetch(name).call)
end
