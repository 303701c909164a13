"""The fuzzer: finds safety and liveness bugs in random runs from the current state of a session.

check           `check_by_fuzzing()`, the entry point: a campaign, and the guards
campaign        `fuzz()`, the random runs of a campaign
workload        derives inputs from the workload and the roles
planning        derives the rest of the plan from the protocol, and from the session's past
batches         the fuzzer as a sampler for the loop in `model_checker.random_runs.campaign`
workers         runs batches on other cores or on a cluster
runs/           generates the runs: strategies, faults and traitors
finding         shrinks a violation and confirms it in the session
hang_reduction  does the same for a missed goal
goal_notes      reports goals that needed further requests, where that is no bug
coverage        what runs without a violation have reached
result          what `fuzz()` returns, as text and as JSON
report          the result for the screen
programs/       the same job for a Maelstrom program
"""
