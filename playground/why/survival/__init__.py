"""Says what became of each fault of a run in which nothing has failed.

    ledger    indexes the run in one pass, so that no fault needs a pass of its own
    findings  the facts that can be stated, as data
    losses    finds them for a lost message
    arrivals  for a message that was duplicated, forged, edited, replayed or reordered
    outages   for a fault of a node, a link or a clock
    fates     chooses among these by the kind of fault
    wording   turns findings into sentences
    report    puts them together with the verdict and the unanswered requests

The rules know no protocol. They state what happened, and leave out what only the protocol's author
could tell, such as that one message supersedes another.
"""
