"""Keeps a plan's uploaded files off the public site until they are known to hold no citizen number.

`editions` reads what is meant for the public, and `rule` decides what it may get. `searches` records what a file
contains, `decisions` records what planners say about it, and `tasks` asks them to.
"""
