"""Byzantine fault tolerance (BFT): replicated services that tolerate arbitrary faults.

bft_vote compares the replicas' answers, bracha_broadcast prevents equivocation, and pbft orders
requests. pbft_tentative replies earlier, pbft_mac avoids signatures, and hotstuff and
hotstuff_chained need fewer messages.
"""
