"""The `saanphaen doctor` command, which checks an installation without changing it and suggests fixes.

A check that a page shows too takes its rule from the feature. For example, `workflows/core/calendar/gaps.py` says when
the known holidays run out too soon, and `calendar.py` only words the warning.
"""
