"""Keeps a plan's uploaded files off the public site until they are known to hold no citizen number.

`rule` decides what the public may get, `searches` records what a file contains, `decisions` records what planners say
about it, and `tasks` asks them to.
"""
