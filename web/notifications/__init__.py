"""The notification pages, the wording of messages, and their delivery.

- `messages/`: the wording of every notification and email, starting from `messages/sentences.py`, and the layout of
  emails and digests
- `delivery/`: sending by email, LINE, webhook and web push
- `views.py`, `case_links.py`: the bell, the list of notifications, and the page that each opens
- `preferences.py`, `settings_forms.py`: a person's settings for channels, the digest, quiet hours and muted plans
- `channel_settings.py`, `line_account.py`: connecting a webhook, a LINE account or a browser
- `calendar_feeds.py`: a person's due dates as an iCalendar feed
- `template_editor.py`, `template_form.py`: the pages on which administrators edit message texts
- `delivery_log.py`: the log of sent messages, and sending failed ones again
- `subpages.py`: the pages that the global search offers

Elsewhere:

- Who is notified and when is in `workflows/notifications/`, and the SMTP connection in `web/core/outbound/smtp/`.
"""

PUBLIC_MODULES = ()
