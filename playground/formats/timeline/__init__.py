"""Histories as exams draw them: a row for each client, and a bar for each operation.

C1: |--Wx1--|  |--Wx2--|
C2:      |--Rx?--|

characters  look-alike characters, and the columns that they take
labels      the operation inside a bar
rows        the bars of a line, and which lines are rows
initial     the initial values
reading     all of these together: from a text to a `Timeline`
orders      the orders of operations that explain a timeline
answers     the verdict, the results of `?`, and what they depend on
drawing     from a `Timeline` back to text
"""
