"""Tests the assumptions on which a verdict about a user's protocol rests.

Each guard watches what the code does, and not how it is spelt. None of them refuses a file.
"""
