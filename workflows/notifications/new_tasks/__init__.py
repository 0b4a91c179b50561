"""Notifies people of tasks that they can claim or that were assigned to them.

`workflows.install` registers the listener `ArrivalKeeper` and the scheduled job `Arrivals` with the engine. The
listener stores a row for each task event, and a worker turns the stored rows into notifications in batches.
"""

from __future__ import annotations

from workflows.notifications.new_tasks.listener import ArrivalKeeper, sent_back
from workflows.notifications.new_tasks.notifying import Arrivals
from workflows.notifications.new_tasks.recipients import LATER

__all__ = ["LATER", "ArrivalKeeper", "Arrivals", "sent_back"]
