"""Names a race that a failing schedule needs. `search` finds it, and `wording` describes it."""
