"""Leases: locks that expire.

lease_service grants leases, and fencing rejects the requests of clients whose lease has expired.
"""
