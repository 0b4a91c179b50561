"""Notifies people of tasks that they can claim or that were assigned to them.

`workflows.install` registers the listener `TaskEventRecorder` and the scheduled job `NewTaskNotifier` with the engine.
The listener stores a row for each task event, and a worker turns the stored rows into notifications in batches.
"""

from __future__ import annotations

from saanphaen.workflows.notifications.new_tasks.listener import TaskEventRecorder, record_sent_back
from saanphaen.workflows.notifications.new_tasks.notifying import NewTaskNotifier
from saanphaen.workflows.notifications.new_tasks.recipients import OWN_TASK_DELAY

__all__ = ["OWN_TASK_DELAY", "NewTaskNotifier", "TaskEventRecorder", "record_sent_back"]
