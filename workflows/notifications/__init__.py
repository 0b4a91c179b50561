"""Notifications are stored by the transaction that causes them, shown in the browser and sent by the worker.

`messages.notify` writes them, and `kinds.MessageKind` lists the facts of each kind. The web layer supplies the wording.
"""
