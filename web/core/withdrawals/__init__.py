"""The page that takes an entry back, and the types with which areas declare their kinds of entry.

An area lists a kind as `withdrawable`. The feature's command checks the rules and adds an entry note. A new kind needs
a recipe in tests/support/core/withdrawal_recipes.py.
"""
