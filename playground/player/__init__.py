"""What the screen and the line mode share: an open session with its script and journal, its
narration, the user's progress, and the table of actions.
"""
