"""Comparisons, which run one script on several protocols side by side."""
