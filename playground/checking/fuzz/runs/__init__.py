"""Generates the fuzzer's random runs, on worlds and without a session.

fuzzer          numbered batches of runs
run_kinds       the kinds of run, and their shares of a batch
phases          how each kind of run begins and goes on
strategies      ways to combine tactics into a phase, as do `cascades`, `epochs` and `failures`
elections       an epoch's change of leader
exchanges       an epoch's deliveries
adversary       the tactics that strategies are made of
rates           the probabilities of faults
policy          the random settings that a run passes on
guidance        picks the earlier runs that are worth continuing
plan            what the fuzzer may do to a protocol
limits          which actions stay inside the model
inputs          the workload, repeated and varied
traitors        what Byzantine nodes send
twins           traitors that run as two honest copies
convergence     continues a run without faults, towards its goals
settling        the steps of such a run between two rounds of requests
enough_inputs   whether a run that misses a goal may be waiting for a further input
hangs           has such a run judged, as far as the budget allows
workload_goals  finds the goals that further requests put out of reach
violated_lemmas continues a run in which a change violates a lemma
shrinker        shortens a run that failed
honest_run      looks for the same failure without traitors

The probabilities in this package decide how soon a bug is found, never whether a run counts as one.
They are heuristics, so their comments say what each one favours, and do not derive its value. A
tuple is a menu from which one value is drawn, and a repeated value is drawn more often. Any change
to the order of the draws changes the runs of every seed.
"""
