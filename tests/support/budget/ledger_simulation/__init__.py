"""Plays random histories of two fiscal years through the ledger's commands, and checks the money after each action.

`entries` holds what documents and people say. `books` and `spending_rule` derive the money from the entries in force
and import nothing from the product. `office` makes every call to the product. `history` turns actions into entries,
`checks` compares, and `search` draws the actions and enters each history again in another order.
"""
