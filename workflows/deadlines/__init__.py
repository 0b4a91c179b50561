"""Due dates of tasks, what happens when they pass, and where the time goes.

- `due_dates/`: a task's deadline, extensions, reminders and escalation, with the shipped policies in
  `due_dates/escalation_defaults.py`
- `conversation/`: comments on a task, questions to colleagues, and requests for more time or for the work back
- `holidays/`: changing, importing and exporting holidays
- `recalculation/`: moving open due dates when the calendar changes
- `overview/`: the board of late work, causes of delay, forecasts, on-time rates and reminders sent by hand
- `impact/`: what a draft diagram does to the statutory deadlines, and a plan's latest safe dates
- `analytics/`: which steps of a process are slow
- `outdated_notifications.py`: whether a notification about a task still holds

Elsewhere:

- Counting working days and the shipped holidays are in `workflows/core/calendar/`. The reader of holiday files is
  `workflows/imports/readers/kinds/holidays/`. When administrators are warned that the known holidays run out is in
  `workflows/core/calendar/gaps.py`.
- A cycle's calendar is in `workflows/plans/schedule/`, and its usual dates are in `workflows/plans/rules/steps.py`.
- The wording of reminders and overdue emails is in `web/notifications/messages/sentences.py` and
  `web/notifications/messages/escalation_texts.py`.
"""

PUBLIC_MODULES = (
    "conversation.form_files",
    "conversation.models",
    "conversation.queries",
    "conversation.return_requests",
    "due_dates",
    "due_dates.escalation_policy",
    "due_dates.escalation_policy_lookup",
    "due_dates.models",
    "due_dates.queries",
    "impact.results",
)
