"""The functions behind `playground.testing`, which exports them under their stable names.

search     `search()`; `playground.search` exports it too
"""
