"""Answers "can this condition follow?", so that nothing decides it that the user did not choose.

answer     `find_way()`, the entry point, and when "impossible" is earned
question   what is asked, and the single searches and random runs that look for it
series     searches with rising bounds
needs      the bounds that a run needs, as words and as options
filled_in  whether a value that the protocol has filled in decides the answer
"""
