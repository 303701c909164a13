"""Impossibility results: Two Generals and FLP, and how systems work around them.

two_generals cannot agree over lossy links, and atm_bank faces the same problem in practice.
first_vote shows the critical step in the FLP proof, and ben_or circumvents FLP with randomization.
"""
