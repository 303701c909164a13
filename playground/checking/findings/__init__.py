"""What a search or the fuzzer has found: its verdict, its report, and its counterexample, which is
replayed, shortened and saved here.
"""
