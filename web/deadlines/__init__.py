"""The pages for due dates, holidays, escalation policies, the deadline overview and process analytics.

- `overview/`: late and endangered work as a list, calendar and map, with on-time rates and exports
- `due_dates/`: the page of a task's deadline, with its calculation and history
- `escalation/`: editing escalation policies, and previewing who will be notified
- `conversation/`: comments and questions on a task, and asking for or giving more time
- `holidays/`: holidays, their import and export, and working hours
- `analytics/`: the Slow steps pages
- `subpages.py`: the pages that the global search offers

Elsewhere:

- The wording of reminders and overdue emails is in `web/notifications/messages/`, and the calendar feed in
  `web/notifications/calendar_feeds.py`.
- A cycle's calendar is in `web/plans/cycles/`.
"""

PUBLIC_MODULES = ()
