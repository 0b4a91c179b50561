"""Notifications, which are written in the transaction that causes them, shown by the pages and sent by the worker.

`messages.notify` writes them, and `kinds.MessageKind` lists the facts of each kind. The web layer supplies the wording.
"""
