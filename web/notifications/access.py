"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    ADMINISTRATORS,
    CHECKED_LINES,
    EVERYBODY,
    NOBODY,
    PASSED_OVER_LINES,
    SIGNED_IN,
    Answer,
    Route,
    Thing,
    line,
    page_lines,
    under,
)

_OWN: Final = (
    line(Thing.OWN_RECORD, SIGNED_IN, Answer.UNKNOWN),
    line(Thing.FOREIGN_RECORD, NOBODY, Answer.UNKNOWN),
    line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
)

ROUTES: Final = (
    *under(
        "everybody",
        Route("GET", "feeds.feed", _l("The due dates of whoever has the secret address"), (
            line(Thing.KNOWN, EVERYBODY, Answer.UNKNOWN),
            line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN),
        ), trace=_l("When it was fetched last is written down.")),
        Route("GET", "own_addresses.push_worker", _l("The script that shows notices"), page_lines(EVERYBODY)),
        Route(
            "POST", "own_addresses.line_events", _l("What LINE tells, signed by LINE, where it is set up"),
            (line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN),),
        ),
    ),
    *under(
        "account",
        Route("GET", "notifications.index", _l("One's own messages"), page_lines(SIGNED_IN)),
        Route("GET", "notifications.bell", _l("How many messages are unread"), page_lines(SIGNED_IN)),
        Route(
            "GET", "notifications.follow", _l("Go to what a message is about"), _OWN,
            trace=_l("The message counts as read from then on."),
        ),
        Route("POST", "notifications.read_one", _l("Mark a message as read"), PASSED_OVER_LINES),
        Route("POST", "notifications.read_all", _l("Mark all messages as read"), page_lines(SIGNED_IN)),
        Route("GET", "notification_settings.show", _l("How one is told"), page_lines(SIGNED_IN)),
        Route("POST", "notification_settings.save", _l("Choose how one is told"), page_lines(SIGNED_IN)),
        Route("POST", "notification_settings.add_mute", _l("Hear nothing about a plan for a while"), CHECKED_LINES),
        Route("POST", "notification_settings.end_mute", _l("Hear of a plan again"), page_lines(SIGNED_IN)),
        Route("POST", "own_addresses.new_feed", _l("Make a secret address of one's due dates"), page_lines(SIGNED_IN)),
        Route("POST", "own_addresses.new_webhook", _l("Have one's messages sent to another system"), CHECKED_LINES),
        Route(
            "POST", "own_addresses.new_line_code", _l("Connect one's LINE, where it is set up"), page_lines(SIGNED_IN)
        ),
        Route(
            "POST", "own_addresses.new_browser", _l("Be told in this browser, where it is set up"),
            page_lines(SIGNED_IN),
        ),
        Route("POST", "own_addresses.remove", _l("Take out an address of one's own"), page_lines(SIGNED_IN)),
    ),
    *under(
        "administration",
        Route("GET", "deliveries.index", _l("What became of the messages that left"), page_lines(ADMINISTRATORS)),
        Route("POST", "deliveries.find", _l("Find the messages to a person"), page_lines(ADMINISTRATORS)),
        Route("POST", "deliveries.again", _l("Send messages once more"), page_lines(ADMINISTRATORS)),
        Route("GET", "message_texts.index", _l("The texts of messages"), page_lines(ADMINISTRATORS)),
        Route("GET", "message_texts.edit", _l("A text of messages"), page_lines(ADMINISTRATORS)),
        Route(
            "POST", "message_texts.save", _l("Change a text of messages"),
            page_lines(ADMINISTRATORS, answer=Answer.CHECKED),
        ),
    ),
)  # fmt: skip
