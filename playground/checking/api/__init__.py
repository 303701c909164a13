"""The functions that `playground.testing` exports under their stable names.

arguments  reads protocols, properties and inputs in every form that these functions accept
protocols  `load()`, and protocols that are given as Python objects
search     `search()`; `playground.search` exports it too
fuzz       `fuzz()`
"""
