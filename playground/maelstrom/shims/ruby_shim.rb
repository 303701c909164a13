# Virtual time and seeded randomness for `ruby -r`.  Threads start and wake one at a time.
# The protocol is described in playground/maelstrom/process.py.
module VirtualTime
  VERSION, SEED, PID, EPOCH, _, STAGGER =
    %w[SHIMS SEED PID EPOCH UPTIME STAGGER].map { |name| Integer(ENV.delete("PLAYGROUND_#{name}")) }
  REAL_PID = Process.pid
  Alarm = Struct.new(:deadline, :action)

  @now = @last_reading = 0 # microseconds
  @alarms = []
  @waiters = [] # conditions, each with the gate that it opens
  @loaded = false # a thread that loads a file looks asleep, too
  @threads = 0 # that have begun, including the shim's own
  TracePoint.new(:thread_begin) { @threads += 1 }.enable # Thread.start skips `initialize`
  @lines = Queue.new
  @unread = +"" # what the program has yet to read of the lines that were taken from the queue

  class << self
    def read_clock = (@last_reading = [@last_reading + 1, @now + (@now <= 1000 ? STAGGER : 0)].max)

    # Returns the whole seconds that a block takes.
    def measure
      began = @now
      yield
      ((@now - began) / 1e6).round
    end

    def check_interval(seconds)
      raise TypeError, "can't convert #{seconds.class} into time interval" unless Numeric === seconds
      raise ArgumentError, "time interval must not be negative" if seconds.negative?
      raise RangeError, "#{seconds} out of Time range" unless seconds.finite?
    end

    # Since version 2, no wait ends early by a clock that the program has read before.
    def after(seconds, &action)
      raise TypeError, "timeout must be a number, not #{seconds.class}" unless Numeric === seconds
      return if seconds == Float::INFINITY
      start = VERSION > 1 && seconds.positive? ? [@now, @last_reading].max : @now
      Alarm.new(start + (seconds * 1e6).ceil, action).tap { |alarm| @alarms << alarm }
    end

    def cancel(alarm) = @alarms.delete_if { |each| each.equal?(alarm) }

    # Returns a queue that receives an item after so many seconds.
    def gate(seconds) = Queue.new.tap { |queue| after(seconds) { queue << true } if seconds }

    def wait_for(queue)
      @loaded = true
      queue.pop
    end

    # Once the main thread waits for another, the others must run.
    def note_wait = (@loaded ||= Thread.current == Thread.main)

    # Thread#wakeup finds the gate of a sleeping thread in its variable.
    def doze(seconds)
      check_interval(seconds) unless seconds.nil?
      measure { wait_for(Thread.current.thread_variable_set(:sleep_gate, gate(seconds))) }
    ensure
      Thread.current.thread_variable_set(:sleep_gate, nil)
    end

    # Returns the input up to a separator, or up to a limit in bytes.
    def read_line(separator, limit)
      until (length = find_line_end(separator, limit))
        line = wait_for(@lines)
        @unread += line
      end
      length += 1 while @unread.getbyte(length)&.between?(0x80, 0xBF) # inside a character
      line, @unread = @unread.byteslice(0, length), @unread.byteslice(length..)
      line
    end

    def find_line_end(separator, limit)
      found = separator && @unread.b.index(separator.b)
      [found && found + separator.bytesize, (limit if limit&.between?(0, @unread.bytesize))].compact.min
    end

    # Waits until the block returns true, or for so many seconds.  Returns which it was.
    def wait_until(seconds, &condition)
      return true if condition.call
      queue = Queue.new
      alarm = after(seconds) { queue << true }
      @waiters << (waiter = [condition, queue])
      wait_for(queue) && condition.call
    ensure
      cancel(alarm)
      @waiters.delete_if { |each| each.equal?(waiter) }
    end

    # Any wait with a real timeout, or for input and output, has this status.
    def report_unseen_wait
      thread = Thread.list.find { |each| each.to_s.match?(/ sleep(_timed)?>\z/) } or return
      @reported = STDERR.write("playground: virtual time does not cover " \
                               "#{thread.backtrace_locations(0, 1)&.first&.label}\n")
    end

    def run(control, input)
      taken = 0
      partial = +""
      loop do
        (@loaded ? Thread.pass : IO.select(nil, nil, nil, 0.005)) until idle?
        _, queue = @waiters.find { |condition, _| condition.call }
        next queue << true if queue
        first = @alarms.min_by(&:deadline)
        if first && first.deadline <= @now
          cancel(first)
          first.action.call
          next
        end
        report_unseen_wait unless @reported
        control.syswrite("#{first ? first.deadline : -1} 0 #{@threads > 1 ? 1 : 0}\n")
        @now, length = (control.gets || exit!).split.map(&:to_i)
        partial << input.read(length - taken)
        taken = length
        while (line = partial.slice!(/\A.*\n/n))
          @lines << line.force_encoding("UTF-8")
        end
      end
    end

    # A thread that writes looks asleep, so it is marked.
    def busy
      outer = Thread.current.thread_variable_get(:busy)
      Thread.current.thread_variable_set(:busy, true)
      yield
    ensure
      Thread.current.thread_variable_set(:busy, outer)
    end

    def idle?
      @loaded && Thread.list.all? do |thread|
        is_busy = thread.thread_variable_get(:busy) || thread.pending_interrupt? # as from Timeout
        thread == Thread.current || (thread.stop? && !is_busy)
      end
    end
  end
end

srand VirtualTime::SEED
entropy = Random.new(VirtualTime::SEED + 1)
Random.define_singleton_method(:urandom) { |size| entropy.bytes(size) }

def Process.pid = (real = $real_pid) == VirtualTime::REAL_PID ? VirtualTime::PID : real
alias $real_pid $$
$virtual_pid = VirtualTime::PID
alias $$ $virtual_pid

# A signal to the program's own id must not reach an unrelated process.
Process.singleton_class.prepend(Module.new do
  def kill(signal, *pids)
    super(signal, *pids.map { |pid| pid == VirtualTime::PID ? VirtualTime::REAL_PID : pid })
  end
end)

def Time.now(**options) = at(VirtualTime::EPOCH, VirtualTime.read_clock, **options)
def Time.new(*args, **options) = args.empty? ? now(**options) : super

Process.singleton_class.prepend(Module.new do
  per_second = { "second" => 1, "millisecond" => 10**3, "microsecond" => 10**6, "nanosecond" => 10**9 }

  define_method(:clock_gettime) do |clock, unit = nil|
    super(clock, unit) # raises for an unknown clock or unit
    unit ||= :float_second
    micros = VirtualTime::EPOCH * 1_000_000 + VirtualTime.read_clock
    exact = Rational(micros * per_second.fetch(unit.to_s.delete_prefix("float_")), 1_000_000)
    unit.start_with?("float") ? exact.to_f : exact.to_i
  end
end)

module Kernel
  private def sleep(seconds = nil) = VirtualTime.doze(seconds)
  private def gets(...) = STDIN.gets(...)
  module_function :sleep, :gets
end

[Queue, SizedQueue].each do |kind|
  kind.prepend(Module.new do
    %i[pop shift deq].each do |name|
      define_method(name) do |*args, timeout: nil|
        raise ArgumentError, "can't set a timeout if non_block is enabled" if timeout && args.first
        VirtualTime.note_wait if empty? && !args.first
        super(*args) if !timeout || VirtualTime.wait_until(timeout) { !empty? || closed? }
      end
    end
  end)
end

class << STDIN
  def gets(separator = $/, limit = nil, chomp: false)
    separator, limit = $/, separator if Integer === separator
    raise TypeError, "the separator must be a string" unless separator.nil? || String === separator
    separator = "\n\n" if separator == "" # paragraphs
    line = VirtualTime.read_line(separator, limit)
    self.lineno += 1 if separator && line.end_with?(separator)
    alias $_ $last_line # a method cannot set the real one, which is local to its caller
    $last_line = chomp && separator ? line.chomp(separator) : line
  end
  alias readline gets

  def each_line(*args, **options)
    return enum_for(:each_line, *args, **options) unless block_given?
    yield gets(*args, **options) while true
  end
  alias each each_line
end

STDOUT.sync = true # JSON.dump flushes in C, where `busy` would not see it
[STDOUT, STDERR].product(%i[write flush]) do |stream, name|
  stream.define_singleton_method(name) { |*args| VirtualTime.busy { super(*args) } }
end

ConditionVariable.prepend(Module.new do
  def wait(mutex, seconds = nil)
    thread = Thread.current
    has_expired = false
    if seconds
      VirtualTime.check_interval(seconds)
      alarm = VirtualTime.after(seconds) { has_expired = thread.wakeup }
    end
    VirtualTime.note_wait
    slept = VirtualTime.measure { super(mutex) }
    slept unless has_expired && VirtualTime::VERSION > 1
  ensure
    VirtualTime.cancel(alarm)
  end
end)

Thread.new do
  control = IO.for_fd(Integer(ENV.delete("PLAYGROUND_FD")))
  VirtualTime.run(control, IO.for_fd(0, "rb", autoclose: false))
end

Thread.prepend(Module.new do
  def initialize(*args, **options, &body)
    raise ThreadError, "must be called with a block" unless body
    gate = VirtualTime.gate(0)
    super() do
      gate.pop
      body.call(*args, **options)
    end
  end

  def join(seconds = nil)
    VirtualTime.wait_for(Queue.new << true)
    return super() if !seconds || self == Thread.current # Ruby refuses the latter
    super() if VirtualTime.wait_until(seconds) { !alive? }
  end

  def value
    VirtualTime.note_wait
    super
  end

  %i[wakeup run].each do |name|
    define_method(name) do
      thread_variable_get(:sleep_gate)&.push(true)
      super()
    end
  end
end)
