"""Tasks that have come to somebody: whoever may take one, or got it from others, is told that it is there.

`workflows.install` plugs the listener `ArrivalKeeper` and the duty `Arrivals` into the engine: what happens to a task
leaves a row, and a worker tells of all that is there together.
"""

from __future__ import annotations

from workflows.notifications.new_tasks.listener import ArrivalKeeper, sent_back
from workflows.notifications.new_tasks.notifying import Arrivals
from workflows.notifications.new_tasks.recipients import LATER

__all__ = ["LATER", "ArrivalKeeper", "Arrivals", "sent_back"]
