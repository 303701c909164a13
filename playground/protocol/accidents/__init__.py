"""Reports an author's accidents at the place where protocol code is called.

calls      `supervise`, through which the engines call handlers, properties and the like
watchdog   a thread that stops a loop which does not end
loops      which loops of a file may not end, and whether one is nearing its end
chance     notices the use of random numbers and of the wall clock
influence  whether such a value can reach a node's state or effects
sources    the files of a protocol, and their syntax trees

These checks catch ordinary slips, and are no sandbox. They can miss an indirect source of values,
such as `partial(time.time)`. They stop neither a wide recursion nor a single built-in call, such as
`sum(count())`. A loop is also stopped for its memory, except on Windows.
"""
