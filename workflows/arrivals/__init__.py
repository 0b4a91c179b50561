"""Tasks that have come to somebody: whoever may take one, or got it from others, is told that it is there.

`workflows.install` plugs the listener `ArrivalKeeper` and the duty `Arrivals` into the engine: what happens to a task
leaves a row, and a worker tells of all that is there together.
"""

from __future__ import annotations

from workflows.arrivals.batch import LATER
from workflows.arrivals.listener import ArrivalKeeper, sent_back
from workflows.arrivals.telling import Arrivals

__all__ = ["LATER", "ArrivalKeeper", "Arrivals", "sent_back"]
