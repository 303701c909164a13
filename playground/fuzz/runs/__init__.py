"""Generates the fuzzer's random runs, on worlds and without a session.

plan         what the fuzzer may do to a protocol
limits       which actions stay inside the model
inputs       the workload, repeated and varied
traitors     what Byzantine nodes send
adversary    the moves that strategies are made of
strategies   ways to combine moves
epochs       a strategy for protocols with leaders
features     abstractions of states and steps
corpus       runs that ended in rare states
convergence  continues a run without faults, towards its goals
fuzzer       numbered batches of runs
shrinker     shortens a run that failed
"""
