"""Process groups: agreement on membership views and on the messages delivered in each.

Start with group_membership, then virtual_synchrony, which builds on it.
"""
