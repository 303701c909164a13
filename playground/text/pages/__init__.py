"""The Markdown of a course's pages, which may have tables, links, images and nested lists.

It is read with markdown-it. The first screen shows no page, and must not import these modules.
"""
