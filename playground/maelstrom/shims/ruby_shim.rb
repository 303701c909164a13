# Virtual time and seeded randomness for `ruby -r`.  Threads start and wake one at a time.
# The protocol is described in playground/maelstrom/process.py.
module VirtualTime
  SEED = Integer(ENV.delete("PLAYGROUND_SEED"))
  EPOCH = Integer(ENV.delete("PLAYGROUND_EPOCH"))
  Alarm = Struct.new(:deadline, :action)

  @now = @last_reading = 0 # microseconds
  @alarms = []
  @waiters = [] # conditions, each with the gate that it opens
  @loaded = false # a thread that loads a file looks asleep, too
  @lines = Queue.new

  class << self
    attr_reader :lines

    def read_clock = (@last_reading = [@last_reading + 1, @now].max)

    def after(seconds, &action)
      Alarm.new(@now + (seconds * 1e6).ceil, action).tap { |alarm| @alarms << alarm }
    end

    def cancel(alarm) = @alarms.delete_if { |each| each.equal?(alarm) }

    # Returns a queue that receives an item after so many seconds.
    def gate(seconds) = Queue.new.tap { |queue| after(seconds) { queue << true } if seconds }

    def wait_for(queue)
      @loaded = true
      queue.pop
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
        control.syswrite("#{first ? first.deadline : -1} 0\n")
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
def Process.pid = 1000 + VirtualTime::SEED % 30_000
def Time.now(**options) = at(VirtualTime::EPOCH, VirtualTime.read_clock, **options)
def Time.new(*args, **options) = args.empty? ? now(**options) : super

def Process.clock_gettime(_clock, unit = :float_second)
  micros = VirtualTime::EPOCH * 1_000_000 + VirtualTime.read_clock
  per_second = { "second" => 1, "millisecond" => 10**3, "microsecond" => 10**6, "nanosecond" => 10**9 }
  exact = Rational(micros * per_second.fetch(unit.to_s.delete_prefix("float_")), 1_000_000)
  unit.start_with?("float") ? exact.to_f : exact.to_i
end

module Kernel
  private def sleep(seconds = nil) = VirtualTime.wait_for(VirtualTime.gate(seconds)) && seconds.round
  private def gets(...) = STDIN.gets(...)
  module_function :sleep
end

[Queue, SizedQueue].each do |kind|
  kind.prepend(Module.new do
    %i[pop shift deq].each do |name|
      define_method(name) do |*args, timeout: nil|
        super(*args) if !timeout || VirtualTime.wait_until(timeout) { !empty? || closed? }
      end
    end
  end)
end

class << STDIN
  def gets(chomp: false)
    line = VirtualTime.wait_for(VirtualTime.lines)
    chomp ? line.chomp : line
  end
  alias readline gets

  def each_line(**options)
    return enum_for(:each_line, **options) unless block_given?
    loop { yield gets(**options) }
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
    alarm = seconds && VirtualTime.after(seconds) { thread.wakeup }
    super(mutex).tap { VirtualTime.cancel(alarm) }
  end
end)

Thread.new do
  control = IO.for_fd(Integer(ENV.delete("PLAYGROUND_FD")))
  VirtualTime.run(control, IO.for_fd(0, "rb", autoclose: false))
end

def Thread.new(*args, &body)
  gate = VirtualTime.gate(0)
  start(*args) do |*given|
    gate.pop
    body.call(*given)
  end
end

Thread.prepend(Module.new do
  def join(seconds = nil)
    VirtualTime.wait_for(Queue.new << true)
    super() if !seconds || VirtualTime.wait_until(seconds) { !alive? }
  end
end)
