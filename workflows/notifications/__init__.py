"""Decides who is notified and when. A notification is stored by the transaction that causes it, and sent by the worker.

Call `messages.notify` in the transaction of the event. Notifications are unique by recipient and key, so repeating the
call is harmless. A new kind also needs its text in `web/notifications/messages/sentences.py` and its label in
`MESSAGE_KINDS`.

- `kinds.py`: the kinds of notification, and the facts that each stores
- `messages.py`, `models.py`, `states.py`: storing and listing notifications, and queueing their deliveries
- `new_tasks/`: who is told of a new, returned, removed or blocked task
- `scheduling.py`: when a notification is sent and through which channels, with quiet hours and digests
- `delivery/`: sending the queued messages and digests, retries, the LINE quota and the delivery log
- `channels.py`: the channels, such as email and LINE
- `preferences.py`, `preference_commands.py`, `muting.py`: a person's preferences, addresses and muted plans
- `grouping.py`: what the bell shows, and which notifications it combines
- `templates.py`, `template_commands.py`, `template_syntax.py`: the message templates that administrators edit
- `notify_step.py`: the step of a diagram that sends a notice
- `acting_orders.py`, `staff_departures.py`: notices of acting orders, appointments and departures
- `approval_requests.py`: notices of proposals that await approval, and of their results
- `subscriptions.py`: notices of new data and failures of a data subscription
- `unmigrated_cases.py`: the notice of the cases that a migration left on their version

Elsewhere:

- The wording of all notifications and emails, including overdue ones, is in `web/notifications/messages/`. Sending by
  email, LINE, webhook and web push is in `web/notifications/delivery/`.
- When reminders and escalations fall due is in `workflows/deadlines/due_dates/`.
- Other features choose their own recipients, for example in `workflows/budget/ledger/notifications.py` and
  `workflows/plans/tracking/decision_notifications.py`.
"""

PUBLIC_MODULES = (
    "delivery.confidential_emails",
    "delivery.log",
    "kinds",
    "messages",
    "models",
    "muting",
    "states",
)
