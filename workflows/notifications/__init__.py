"""Notifications are stored by the transaction that causes them, shown in the browser and sent by the worker.

`messages.notify` writes them, and `kinds.MessageKind` lists the facts of each kind. The web layer supplies the wording.

Call `notify` in the transaction of the event. Notifications are unique by recipient and key, so repeating the call is
harmless. A new kind also needs its text in `web/notifications/messages/sentences.py` and its label in `MESSAGE_KINDS`.
"""
