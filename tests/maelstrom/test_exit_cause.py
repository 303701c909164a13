"""The report of an exit quotes the error's own message, in the format of each runtime."""

import pytest

from playground.maelstrom.exit_cause import guess_exit_cause

NOTE = "note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace\n"

LOGS = {
    "no row (src/main.rs:3)": f"\nthread 'main' (71) panicked at src/main.rs:3:5:\nno row\n{NOTE}",
    "it's old (a.rs:3)": f"thread 'main' panicked at 'it's old', a.rs:3:5\n{NOTE}",
    "first (a.rs:9)": f"thread '<unnamed>' panicked at a.rs:9:1:\nfirst\n{NOTE}\n"
    "thread 'main' panicked at a.rs:4:2:\ncalled `Result::unwrap()` on an `Err` value: Poison\n",
    "assertion `left == right` failed left: 1 right: 2 (a.rs:2)": "thread 'main' panicked at "
    f"a.rs:2:5:\nassertion `left == right` failed\n  left: 1\n right: 2\n{NOTE}",
    "Error: Os { code: 2 }": "Error: Os { code: 2 }\n",
    "Error: bad input: unknown variant `ts`": "Error: bad input\n\nCaused by:\n    0: line 1\n"
    "    1: unknown variant `ts`\n\nStack backtrace:\n   0: main\n",
    "Error: bad input: EOF": "Error: bad input\n\nCaused by:\n    EOF\n",
    "panic: no row (/a.go:5)": "panic: no row\n\ngoroutine 1 [running]:\n"
    "main.onError()\n\t/a.go:5 +0x25\n",
    "Stale: term 3 (a.py:1)": "Traceback (most recent call last):\n"
    '  File "a.py", line 1\n    f()\n    ^^^\n'
    "Stale: term 3\n",
    "TypeError: no row (/a.js:1)": "/a.js:1\nthrow new TypeError('no row')\n^\n\n"
    "TypeError: no row\n"
    "    at f (/a.js:1:7) {\n  code: 1\n}\n\nNode.js v20.1.0\n",
    "KeyError: 1": "  | ExceptionGroup: unhandled\n  +-+---------- 1 ----------\n"
    "    | Traceback (most recent call last):\n    | KeyError: 1\n    +----------------\n",
    "KeyError: 2 (a.py:7)": "  + Exception Group Traceback (most recent call last):\n"
    '  |   File "a.py", line 1\n  | ExceptionGroup: outer\n  +-+---------- 1 ----------\n'
    '    | Exception Group Traceback (most recent call last):\n    |   File "a.py", line 4\n'
    "    | ExceptionGroup: inner\n    +-+---------- 1 ----------\n"
    '      | Traceback (most recent call last):\n      |   File "a.py", line 7\n'
    "      |     f()\n      | KeyError: 2\n      | a note\n      +----------------\n",
    "ValueError: unraised": "  | ExceptionGroup: two\n  +-+---------- 1 ----------\n"
    "    | KeyError\n    +---------- 2 ----------\n    | ValueError: unraised\n    +------------\n",
    "TSError: Unable to compile: error TS1": "  ^\nTSError: Unable to compile:\nerror TS1\n",
    "a string (/a.js:1)": "\n/a.js:1\nthrow 'a string'\n^\na string\n"
    "(Use `node --trace-uncaught ...`)\n",
    "Error: no row (/a.ts:1)": "\x1b[1m\x1b[31merror\x1b[0m: Uncaught (in promise) "
    "Error: no row\n"
    "throw new Error('no row')\n      ^\n    at file:///a.ts:1:7\n",
    "java.io.IOException: no row": 'Exception in thread "main" java.lang.RuntimeException: x\n'
    "\tat A.main(A.java:1)\nCaused by: java.io.IOException: no row\n\t... 1 more\n",
    "no row (Stale) (a.rb:2)": "a.rb:2:in `f': no row (Stale)\n\tfrom a.rb:3:in `<main>'\n",
    "syntax error, unexpected '=' (b.rb:3)": "a.rb:1:in `require_relative': "
    "b.rb:3: syntax error, unexpected '='\n\tfrom a.rb:1:in `<main>'\n",
    "no such file (LoadError) (a.rb:2)": "<internal:/lib/ruby/require.rb>:85:in `require': "
    "no such file (LoadError)\n\tfrom a.rb:2:in `<main>'\n",
    "std::out_of_range: map::at": "terminate called after throwing an instance of "
    "'std::out_of_range'\n  what():  map::at\n",
    "cannot read the configuration": "starting\ncannot read the configuration\nexit status 1\n",
}


@pytest.mark.parametrize("cause", LOGS)
def test_the_cause_is_found_among_other_lines(cause: str) -> None:
    earlier = "" if cause.startswith("cannot") else "handled an Error earlier\n"
    assert guess_exit_cause(earlier + LOGS[cause]) == cause
