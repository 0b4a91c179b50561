"""The rows of the access table for the notification routes.

Each route has "lines". A line names a kind of record, the users who may reach it, and the response that others get.
`trace` describes what a GET request records.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    CHECKED_LINES,
    EVERYBODY,
    NOBODY,
    PASSED_OVER_LINES,
    SIGNED_IN,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)

_OWN: Final = (
    line(AccessTarget.OWN_RECORD, SIGNED_IN, ExpectedResponse.UNKNOWN),
    line(AccessTarget.FOREIGN_RECORD, NOBODY, ExpectedResponse.UNKNOWN),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = (
    *under_heading(
        "everybody",
        Route(
            "GET",
            "feeds.feed",
            _l("Calendar feed, accessed by its private URL"),
            (
                line(AccessTarget.KNOWN, EVERYBODY, ExpectedResponse.UNKNOWN),
                line(AccessTarget.UNKNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN),
            ),
            trace=_l("The last access time is recorded."),
        ),
        Route("GET", "own_addresses.push_worker", _l("Browser notification script"), page_lines(EVERYBODY)),
        Route(
            "POST",
            "own_addresses.line_events",
            _l("Signed LINE webhook, if configured"),
            (line(AccessTarget.UNKNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN),),
        ),
    ),
    *under_heading(
        "account",
        Route("GET", "notifications.index", _l("Your notifications"), page_lines(SIGNED_IN)),
        Route("GET", "notifications.bell", _l("How many messages are unread"), page_lines(SIGNED_IN)),
        Route(
            "GET",
            "notifications.follow",
            _l("Go to what a message is about"),
            _OWN,
            trace=_l("The message counts as read from then on."),
        ),
        Route("POST", "notifications.read_one", _l("Mark a message as read"), PASSED_OVER_LINES),
        Route("POST", "notifications.read_all", _l("Mark all messages as read"), page_lines(SIGNED_IN)),
        Route("GET", "notification_settings.show", _l("View your notification settings"), page_lines(SIGNED_IN)),
        Route("POST", "notification_settings.save", _l("Change your notification settings"), page_lines(SIGNED_IN)),
        Route("POST", "notification_settings.add_mute", _l("Mute a plan temporarily"), CHECKED_LINES),
        Route("POST", "notification_settings.end_mute", _l("Unmute a plan"), page_lines(SIGNED_IN)),
        Route("POST", "own_addresses.new_feed", _l("Create your private calendar URL"), page_lines(SIGNED_IN)),
        Route("POST", "own_addresses.new_webhook", _l("Forward your notifications to another system"), CHECKED_LINES),
        Route(
            "POST", "own_addresses.new_line_code", _l("Connect your LINE account, if configured"), page_lines(SIGNED_IN)
        ),
        Route(
            "POST",
            "own_addresses.new_browser",
            _l("Enable browser notifications, if configured"),
            page_lines(SIGNED_IN),
        ),
        Route("POST", "own_addresses.remove", _l("Remove one of your addresses"), page_lines(SIGNED_IN)),
    ),
    *under_heading(
        "administration",
        Route("GET", "deliveries.index", _l("Message delivery log"), page_lines(ADMINISTRATORS)),
        Route("POST", "deliveries.find", _l("Find the messages to a person"), page_lines(ADMINISTRATORS)),
        Route("POST", "deliveries.again", _l("Resend messages"), page_lines(ADMINISTRATORS)),
        Route("GET", "message_texts.index", _l("List message templates"), page_lines(ADMINISTRATORS)),
        Route("GET", "message_texts.edit", _l("View a message template"), page_lines(ADMINISTRATORS)),
        Route(
            "POST",
            "message_texts.save",
            _l("Edit a message template"),
            page_lines(ADMINISTRATORS, answer=ExpectedResponse.CHECKED),
        ),
    ),
)
