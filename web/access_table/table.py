"""Who gets which answer at which address: the table that a test asks line by line and that auditors read as a page.

One line for each address, method and object; whoever a line does not name is refused. The test of the table
(tests/security/test_access_table.py) asks every line as everybody, so that it cannot say what the product does not do.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from flask_babel import lazy_gettext as _l

from web.access_table.audit import AUDIT
from web.access_table.processes import PROCESSES
from web.access_table.tasks import MOVERS, TASKS
from web.core.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    CLUSTER_PLANNERS,
    CYCLE_DESK,
    ELSEWHERE,
    EVERYBODY,
    GUESTS,
    IN_OFFICE,
    NOBODY,
    OVERSEERS,
    PLANNERS,
    PLANS,
    PROVINCE,
    READERS,
    SEES,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    line,
    managed_lines,
    page_lines,
    seen_lines,
    written_lines,
)

_FILES: Final = (Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN, Thing.FINISHED_PLAN)
_CYCLES: Final = (Thing.CYCLE, Thing.FINISHED_CYCLE, Thing.FAR_CYCLE)
_HEADS: Final = ADMINISTRATORS | {"governor", "province_office_head"}
_NO_OFFICE: Final = Line(Thing.UNKNOWN, {Answer.UNKNOWN: ADMINISTRATORS}, Answer.FORBIDDEN)
_STAFFED: Final = (line(Thing.KNOWN, _HEADS, Answer.FORBIDDEN), _NO_OFFICE)
_NONE_TO_READ: Final = Line(Thing.UNKNOWN, {Answer.UNKNOWN: OVERSEERS}, Answer.FORBIDDEN)
_STAFFED_CHECKED: Final = (line(Thing.KNOWN, _HEADS, Answer.FORBIDDEN, answer=Answer.CHECKED), _NO_OFFICE)
_OWN: Final = (
    line(Thing.OWN_RECORD, SIGNED_IN, Answer.UNKNOWN),
    line(Thing.FOREIGN_RECORD, NOBODY, Answer.UNKNOWN),
    line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
)
_PROVIDER: Final = (line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN),)
"""Of an installation that names no provider; which ones there are is said on its page for signing in."""
_OWN_PROVIDER: Final = (line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),)
_PASSED_OVER: Final = tuple(
    line(thing, SIGNED_IN, Answer.UNKNOWN) for thing in (Thing.OWN_RECORD, Thing.FOREIGN_RECORD, Thing.UNKNOWN)
)
"""Of what is not one's own nothing happens, and the answer is the same."""

_CHECKED: Final = page_lines(SIGNED_IN, answer=Answer.CHECKED)
_MANAGED_CHECKED: Final = page_lines(ADMINISTRATORS, answer=Answer.CHECKED)
_FIRST_STEP_FIRST: Final = page_lines(SIGNED_IN)  # who has signed in is led on, everybody else back to the first step
_OF_A_PART: Final = (
    # Whoever may write there is told of a part of another plan what is told of a part that does not exist.
    Line(Thing.FOREIGN_PART, {Answer.FORBIDDEN: SEES[Thing.OWN_PLAN] - PLANNERS}, Answer.UNKNOWN),
    Line(Thing.UNKNOWN, {Answer.FORBIDDEN: SEES[Thing.OWN_PLAN] - PLANNERS}, Answer.UNKNOWN),
    line(Thing.UNKNOWN_PLAN, NOBODY, Answer.UNKNOWN),
)
_CYCLE_DATES: Final = (
    line(Thing.CYCLE, MOVERS, Answer.FORBIDDEN),
    Line(Thing.UNKNOWN, {Answer.UNKNOWN: MOVERS}, Answer.FORBIDDEN),
)


_DEADLINES: Final = (Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN)


def _from_above(answer: Answer) -> tuple[Line, ...]:
    """Return the lines of what is for positions in the unit whose work it is, and above it; auditors only look."""
    lines = []
    for thing in _DEADLINES:
        doers = SEES[thing] - GUESTS - AUDITORS
        lines.append(Line(thing, {answer: doers, Answer.FORBIDDEN: SEES[thing] - doers}, Answer.UNKNOWN))
    return (*lines, line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))


def _in(room: str, *routes: Route) -> Iterator[Route]:
    return (replace(route, room=room) for route in routes)


ROUTES: Final[tuple[Route, ...]] = (
    *_in(
        "everybody",
        Route("GET", "static", _l("Scripts, styles and fonts"), (
            line(Thing.KNOWN, EVERYBODY, Answer.UNKNOWN),
            line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN),
        )),
        Route("GET", "health.healthz", _l("Tell whether the system is well"), page_lines(EVERYBODY)),
        Route("GET", "feeds.feed", _l("The due dates of whoever has the secret address"), (
            line(Thing.KNOWN, EVERYBODY, Answer.UNKNOWN),
            line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN),
        ), trace=_l("When it was fetched last is written down.")),
        Route("GET", "own_addresses.push_worker", _l("The script that shows notices"), page_lines(EVERYBODY)),
        Route(
            "POST", "own_addresses.line_events", _l("What LINE tells, signed by LINE, where it is set up"),
            (line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN),),
        ),
        Route(
            "GET", "metrics.show", _l("Measures of the machinery: with their token, else from this machine only"),
            page_lines(EVERYBODY),
        ),
        Route("GET", "accounts.sign_in", _l("The page for signing in"), page_lines(EVERYBODY)),
        Route("POST", "accounts.sign_in_submit", _l("Sign in"), page_lines(EVERYBODY, answer=Answer.CHECKED)),
        Route("GET", "accounts.second_step", _l("The second step of signing in"), _FIRST_STEP_FIRST),
        Route("POST", "accounts.second_step_submit", _l("Check the second step of signing in"), _FIRST_STEP_FIRST),
        Route("POST", "with_provider.start", _l("Go to a provider to sign in there"), _PROVIDER),
        Route("GET", "with_provider.back", _l("Where a provider leads people back to"), _PROVIDER),
        Route("GET", "with_provider.leave", _l("Sign out of a provider, too"), _PROVIDER),
        Route("GET", "beginning.show", _l("The page to which a one-time link leads"), page_lines(EVERYBODY)),
        Route(
            "POST", "beginning.go_on", _l("Set the password of the account that a one-time link is for"),
            page_lines(EVERYBODY, answer=Answer.CHECKED),
        ),
        Route("GET", "forgotten.show", _l("What to do without a password"), page_lines(EVERYBODY)),
        Route("POST", "forgotten.ask", _l("Ask for a letter with a link for a new password"), page_lines(EVERYBODY)),
        Route("GET", "accounts.ask_sign_out", _l("The button for signing out"), page_lines(EVERYBODY)),
        Route("POST", "accounts.sign_out", _l("Sign out"), page_lines(EVERYBODY)),
        Route("POST", "accounts.demo_switch", _l("Become a demo person, in demo mode only"), page_lines(EVERYBODY)),
        Route("POST", "preferences.language", _l("Choose the language"), page_lines(EVERYBODY)),
    ),
    *_in(
        "account",
        Route("GET", "navigation.index", _l("The list of all places"), page_lines(SIGNED_IN)),
        Route("POST", "picking.search", _l("Search people for a field; the page says who can be chosen"), page_lines(
            SIGNED_IN, answer=Answer.CHECKED
        )),
        Route("GET", "preferences.token", _l("A fresh form token for a page that stayed open"), page_lines(SIGNED_IN)),
        Route("POST", "preferences.shortcuts", _l("Switch keyboard shortcuts on or off"), page_lines(SIGNED_IN)),
        Route("POST", "accounts.capacity", _l("Act in another of one's own positions"), (
            line(Thing.OWN_RECORD, IN_OFFICE | {ELSEWHERE}, Answer.FORBIDDEN),
            line(Thing.FOREIGN_RECORD, NOBODY, Answer.FORBIDDEN),
        )),
        Route("GET", "own_sessions.show", _l("One's own open sessions"), page_lines(SIGNED_IN)),
        Route("POST", "own_sessions.end", _l("End one of one's own sessions"), _PASSED_OVER),
        Route("GET", "own_password.show", _l("The form for another password"), page_lines(SIGNED_IN)),
        Route("POST", "own_password.change", _l("Change one's own password"), _CHECKED),
        Route("GET", "own_password.confirm", _l("The form for proving who one is"), page_lines(SIGNED_IN)),
        Route("POST", "own_password.confirm_submit", _l("Prove who one is"), _CHECKED),
        Route("GET", "own_identities.show", _l("One's own accounts at providers"), page_lines(SIGNED_IN)),
        Route("POST", "own_identities.tie", _l("Tie an account at a provider to one's own"), _OWN_PROVIDER),
        Route("POST", "own_identities.take_off", _l("Take such an account off again"), page_lines(SIGNED_IN)),
        Route("POST", "own_identities.confirm", _l("Prove by a provider who one is"), _OWN_PROVIDER),
        Route("GET", "own_factor.show", _l("One's own second step"), page_lines(SIGNED_IN)),
        Route("GET", "own_factor.set_up", _l("The picture for one's own authenticator"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.set_up_submit", _l("Set up one's own second step"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.new_codes", _l("Make new recovery codes of one's own"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.turn_off", _l("Turn one's own second step off"), page_lines(SIGNED_IN)),
        Route("GET", "notifications.index", _l("One's own messages"), page_lines(SIGNED_IN)),
        Route("GET", "notifications.bell", _l("How many messages are unread"), page_lines(SIGNED_IN)),
        Route(
            "GET", "notifications.follow", _l("Go to what a message is about"), _OWN,
            trace=_l("The message counts as read from then on."),
        ),
        Route("POST", "notifications.read_one", _l("Mark a message as read"), _PASSED_OVER),
        Route("POST", "notifications.read_all", _l("Mark all messages as read"), page_lines(SIGNED_IN)),
        Route("GET", "notification_settings.show", _l("How one is told"), page_lines(SIGNED_IN)),
        Route("POST", "notification_settings.save", _l("Choose how one is told"), page_lines(SIGNED_IN)),
        Route("POST", "notification_settings.add_mute", _l("Hear nothing about a plan for a while"), _CHECKED),
        Route("POST", "notification_settings.end_mute", _l("Hear of a plan again"), page_lines(SIGNED_IN)),
        Route("POST", "own_addresses.new_feed", _l("Make a secret address of one's due dates"), page_lines(SIGNED_IN)),
        Route("POST", "own_addresses.new_webhook", _l("Have one's messages sent to another system"), _CHECKED),
        Route(
            "POST", "own_addresses.new_line_code", _l("Connect one's LINE, where it is set up"), page_lines(SIGNED_IN)
        ),
        Route(
            "POST", "own_addresses.new_browser", _l("Be told in this browser, where it is set up"),
            page_lines(SIGNED_IN),
        ),
        Route("POST", "own_addresses.remove", _l("Take out an address of one's own"), page_lines(SIGNED_IN)),
        Route("GET", "staffing.away", _l("When one is away, and who does the work"), page_lines(SIGNED_IN)),
        Route("POST", "staffing.go", _l("Hand one's work over for some days"), _CHECKED),
        Route("POST", "staffing.back", _l("Come back earlier"), (
            line(Thing.FOREIGN_RECORD, NOBODY, Answer.UNKNOWN), line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("GET", "staffing.index", _l("The positions of one's office"), page_lines(SIGNED_IN)),
        Route("GET", "privacy.mine", _l("What is kept of oneself"), page_lines(SIGNED_IN)),
        Route("POST", "privacy.my_file", _l("Get what is kept of oneself as a file"), page_lines(SIGNED_IN)),
    ),
    *_in("tasks", *TASKS),
    *_in(
        "plans",
        Route("GET", "plans.index", _l("The list of the plans that one sees"), page_lines(SIGNED_IN)),
        Route("GET", "plans.plan", _l("The page of a plan"), seen_lines(*PLANS)),
        Route("GET", "plans.diagram", _l("The diagram of a plan's process"), seen_lines(*PLANS)),
        Route("GET", "plans.due_sum", _l("Why a step of a plan is due that day"), seen_lines(
            Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN,
        )),
        Route("GET", "plans.files.download", _l("A file of a plan"), (
            # A working copy is its unit's own; what was handed in is read by all who see the plan.
            line(Thing.OWN_PLAN, PROVINCE, Answer.UNKNOWN),
            *(line(thing, NOBODY, Answer.UNKNOWN) for thing in (Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN)),
            *seen_lines(Thing.FINISHED_PLAN), line(Thing.FOREIGN_PART, NOBODY, Answer.UNKNOWN),
        ), trace=_l("Who reads a file is written down.")),
        Route("GET", "plans.returns.download", _l("A file that an office sent with its data"), (
            # The office that has sent it reads its own.
            *(line(thing, PROVINCE, Answer.UNKNOWN) for thing in (Thing.OWN_PLAN, Thing.FINISHED_PLAN)),
            *(line(thing, NOBODY, Answer.UNKNOWN) for thing in (Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN)),
            line(Thing.FOREIGN_PART, NOBODY, Answer.UNKNOWN), line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        ), trace=_l("Who reads a file is written down.")),
        Route("GET", "plans.readers.index", _l("Who has read the files of a plan"), (
            *written_lines(
                {
                    **dict.fromkeys(PLANS, ADMINISTRATORS | AUDITORS),
                    Thing.OWN_PLAN: READERS, Thing.FINISHED_PLAN: READERS,
                    Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS | {"cluster_head"} | ADMINISTRATORS | AUDITORS,
                },
                *PLANS,
            ),
            line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("POST", "plans.files.upload", _l("Attach a file to a plan"), (
            *written_lines(
                {
                    Thing.OWN_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS, Thing.FINISHED_PLAN: PLANNERS,
                },
                *PLANS, ends=Answer.CHECKED,
            ),
            line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("POST", "plans.files.begin", _l("Begin an edition as a copy of the last one"), (
            *written_lines(
                {
                    Thing.OWN_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS, Thing.FINISHED_PLAN: PLANNERS,
                },
                *PLANS,
            ),
            line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("POST", "plans.files.remove", _l("Take a file out of a draft"), (
            *written_lines({Thing.OWN_PLAN: PLANNERS, Thing.FINISHED_PLAN: PLANNERS}, *_FILES), *_OF_A_PART,
        )),
        Route("POST", "plans.observations.carry", _l("Carry a remark on with a reason"), (
            *written_lines({Thing.OWN_PLAN: PLANNERS}, Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN),
            *_OF_A_PART,
        )),
        Route("POST", "plans.observations.close", _l("Close a remark with the proof"), (
            *written_lines({Thing.OWN_PLAN: PLANNERS}, Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN),
            *_OF_A_PART,
        )),
    ),
    *_in(
        "cycles",
        Route("GET", "holidays.index", _l("The days off"), page_lines(SIGNED_IN)),
        Route("GET", "holidays.download", _l("The days off as a file"), page_lines(SIGNED_IN)),
        Route("GET", "holidays.changes", _l("Who changed the days off"), page_lines(SIGNED_IN)),
        Route("GET", "cycles.index", _l("The list of planning cycles"), page_lines(SIGNED_IN)),
        Route("GET", "cycles.cycle", _l("The board of a cycle"), seen_lines(*_CYCLES)),
        Route("GET", "cycles.overview", _l("A cycle by cluster"), seen_lines(*_CYCLES)),
        Route("GET", "cycles.calendar", _l("The calendar of a cycle"), seen_lines(*_CYCLES)),
        Route("GET", "cycles.decisions", _l("What was decided in a cycle"), seen_lines(*_CYCLES)),
        Route("GET", "cycles.new", _l("The form for opening a cycle"), page_lines(MOVERS)),
        Route("POST", "cycles.create", _l("Open a cycle"), page_lines(MOVERS)),
        Route("GET", "cycles.reissue", _l("The form for another date"), _CYCLE_DATES),
        Route("POST", "cycles.reissue_submit", _l("Give a step another date"), _CYCLE_DATES),
        Route("GET", "cycles.withdraw", _l("The form for taking a re-issue back"), _CYCLE_DATES),
        Route("POST", "cycles.withdraw_submit", _l("Take a re-issue of a date back"), (
            line(Thing.CYCLE, MOVERS, Answer.FORBIDDEN, answer=Answer.CHECKED), _CYCLE_DATES[1],
        )),
        Route("GET", "cycles.ask_joining", _l("The form for adding units to a cycle"), _CYCLE_DATES),
        Route("POST", "cycles.join", _l("Add units to the cycle"), (
            line(Thing.CYCLE, MOVERS, Answer.FORBIDDEN, answer=Answer.CHECKED), _CYCLE_DATES[1],
        )),
        Route("POST", "cycles.open_intake", _l("Take plans in again for the national review"), _CYCLE_DATES),
    ),
    *_in(
        "deadlines",
        Route("GET", "deadlines.index", _l("Who is late, as far as one sees"), page_lines(SIGNED_IN)),
        Route("GET", "deadlines.calendar", _l("The calendar of due dates"), page_lines(SIGNED_IN)),
        Route("GET", "deadlines.country", _l("The map of lateness"), page_lines(SIGNED_IN)),
        Route("GET", "deadlines.rates", _l("On-time rates by unit and month"), page_lines(SIGNED_IN)),
        Route("GET", "deadlines.causes", _l("The causes of delay"), page_lines(SIGNED_IN)),
        Route("GET", "deadlines.export", _l("What the deadline pages show, as a file"), page_lines(SIGNED_IN)),
        Route("GET", "deadlines.show", _l("A due date with its history"), seen_lines(*_DEADLINES)),
        Route("GET", "deadlines.due_sum", _l("Why a step is due that day"), seen_lines(*_DEADLINES)),
        Route("POST", "deadlines.remind_owner", _l("Remind the owner of a due date"), _from_above(Answer.YES)),
        Route("POST", "deadlines.give_cause", _l("Say why a step is late"), _from_above(Answer.CHECKED)),
    ),
    *_in(
        "administration",
        *PROCESSES,
        Route("GET", "first_steps.index", _l("What begins an installation"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.health", _l("Workers, and what waits for them"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.watch", _l("Whether a worker lives"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.index", _l("What is stuck"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.show", _l("A case that is stuck"), managed_lines()),
        Route("GET", "operations.asked_acts", _l("What waits for a second administrator"), page_lines(OVERSEERS)),
        Route("POST", "operations.found_acts", _l("Search in what was asked for"), page_lines(OVERSEERS)),
        Route(
            "GET", "operations.asked_act", _l("An act that waits for a second administrator"),
            managed_lines(who=OVERSEERS),
        ),
        Route("POST", "operations.answer_act", _l("Approve, refuse or take back an act for two"), managed_lines()),
        Route("POST", "operations.retry", _l("Try a failed step again"), managed_lines()),
        Route("POST", "operations.resolve", _l("Lay a case down"), managed_lines()),
        Route("POST", "operations.repair", _l("Repair the data of a case"), managed_lines()),
        Route("GET", "deliveries.index", _l("What became of the messages that left"), page_lines(ADMINISTRATORS)),
        Route("POST", "deliveries.find", _l("Find the messages to a person"), page_lines(ADMINISTRATORS)),
        Route("POST", "deliveries.again", _l("Send messages once more"), page_lines(ADMINISTRATORS)),
        Route("GET", "message_texts.index", _l("The texts of messages"), page_lines(ADMINISTRATORS)),
        Route("GET", "message_texts.edit", _l("A text of messages"), page_lines(ADMINISTRATORS)),
        Route(
            "POST", "message_texts.save", _l("Change a text of messages"),
            page_lines(ADMINISTRATORS, answer=Answer.CHECKED),
        ),
        Route("GET", "ladders.index", _l("The ladders of reminders"), page_lines(OVERSEERS)),
        Route("GET", "enclosures.index", _l("Which files a step asks for"), page_lines(OVERSEERS)),
        Route("POST", "enclosures.save", _l("Change which files a step asks for"), page_lines(ADMINISTRATORS)),
        Route("GET", "substitutes.index", _l("Who may act for whom"), page_lines(OVERSEERS)),
        Route("GET", "substitutes.show", _l("Who may act for a role"), managed_lines(who=OVERSEERS)),
        Route("POST", "substitutes.change", _l("Change who may act for a role"), managed_lines()),
        Route("POST", "ladders.assign", _l("Say for whom a ladder is"), page_lines(ADMINISTRATORS)),
        Route("GET", "ladders.ahead", _l("Who would be told on a day"), page_lines(OVERSEERS)),
        Route("GET", "ladders.show", _l("A ladder with its versions"), managed_lines(who=OVERSEERS)),
        Route("POST", "ladders.save", _l("Change a ladder"), managed_lines()),
        Route("GET", "staffing.show", _l("Who holds a position and acts in it"), (
            line(Thing.KNOWN, _HEADS | AUDITORS | PLANNERS, Answer.FORBIDDEN), _NONE_TO_READ,
        )),
        Route("POST", "staffing.change", _l("Appoint somebody, or let somebody act by order"), _STAFFED),
        Route("GET", "staffing.offices", _l("The office that one heads"), page_lines(SIGNED_IN)),
        Route("GET", "staffing.office", _l("An office with its people"), _STAFFED),
        Route("POST", "staffing.change_office", _l("Correct an office, or close it"), _STAFFED),
        Route("GET", "staffing.new_office", _l("The form for a new office"), _STAFFED),
        Route("POST", "staffing.create_office", _l("Add an office"), _STAFFED),
        Route("GET", "staffing.new_member", _l("The form for somebody who begins at an office"), _STAFFED),
        Route("POST", "staffing.add_member", _l("Let somebody begin at an office"), _STAFFED),
        Route("GET", "staffing.person", _l("A person with every position"), (
            line(Thing.KNOWN, _HEADS | AUDITORS, Answer.FORBIDDEN), _NONE_TO_READ,
        )),
        Route("POST", "staffing.change_person", _l("Correct a person, or let them move or leave"), _STAFFED),
        Route("GET", "staffing.people", _l("Search for a person"), _STAFFED),
        Route("POST", "staffing.found_people", _l("Who was found"), _STAFFED),
        Route("GET", "staffing.successor", _l("The form for a successor"), _STAFFED),
        Route("POST", "staffing.follow", _l("Say who follows in a position"), _STAFFED),
        Route("GET", "staffing.vacant", _l("The vacant positions"), (
            line(Thing.KNOWN, _HEADS | CYCLE_DESK, Answer.FORBIDDEN),
            Line(Thing.UNKNOWN, {Answer.UNKNOWN: ADMINISTRATORS | CYCLE_DESK}, Answer.FORBIDDEN),
        )),
        Route("GET", "staffing.list_form", _l("The form for a list of staff of a province"), _STAFFED),
        Route("POST", "staffing.list_submit", _l("Send a list of staff"), _STAFFED_CHECKED),
        Route("GET", "staffing.list_show", _l("What a list of staff would change, or has changed"), _STAFFED),
        Route("POST", "staffing.list_change", _l("Answer what a list leaves open, and take it"), _STAFFED),
        Route("GET", "staffing.list_returned", _l("The lines of a list that are not taken"), _STAFFED),
        Route("GET", "inviting.show", _l("The people who can be invited"), page_lines(ADMINISTRATORS)),
        Route("GET", "inviting.letters", _l("How many invitations have left"), page_lines(ADMINISTRATORS)),
        Route("POST", "inviting.send", _l("Invite people by mail or on paper"), page_lines(ADMINISTRATORS)),
        Route("GET", "users.index", _l("The accounts"), page_lines(ADMINISTRATORS)),
        Route("GET", "users.show", _l("An account with its sessions"), managed_lines()),
        Route("POST", "users.end_sessions", _l("End the sessions of an account"), managed_lines()),
        Route("POST", "users.reset_second_factor", _l("Forget the second step of an account"), managed_lines()),
        Route("POST", "users.set_closed", _l("Close an account, or open it again"), managed_lines(
            answer=Answer.CHECKED,
        )),
        Route("POST", "users.take_identity_off", _l("Take an account at a provider off an account"), managed_lines()),
        Route("POST", "users.send_link", _l("Give somebody a link for a new password"), managed_lines()),
        Route("POST", "users.clear_waiting", _l("Let an account try again at once"), managed_lines()),
        Route("POST", "users.clear_bucket", _l("Let an address try again at once"), page_lines(ADMINISTRATORS)),
        Route("GET", "privacy.index", _l("The persons whose data are kept"), page_lines(ADMINISTRATORS)),
        Route("POST", "privacy.find", _l("Find a person by name"), page_lines(ADMINISTRATORS)),
        Route("GET", "privacy.person", _l("What is kept of a person"), managed_lines()),
        Route("POST", "privacy.file", _l("Get what is kept of a person as a file"), managed_lines()),
        Route("POST", "privacy.take_out", _l("Take a person out"), managed_lines(answer=Answer.CHECKED)),
        Route("GET", "holidays.new", _l("The form for a day off"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.add", _l("Add a day off"), _MANAGED_CHECKED),
        Route("GET", "holidays.correct", _l("The form for correcting a day off"), managed_lines()),
        Route("POST", "holidays.correct_submit", _l("Correct a day off"), managed_lines(answer=Answer.CHECKED)),
        Route("GET", "holidays.withdraw", _l("What moves when a day off is withdrawn"), managed_lines()),
        Route("POST", "holidays.withdraw_submit", _l("Withdraw a day off"), managed_lines(answer=Answer.CHECKED)),
        Route("GET", "holidays.file_form", _l("The form for a file with days off"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.file_submit", _l("Take days off from a file"), _MANAGED_CHECKED),
        Route("GET", "holidays.hours", _l("The working hours"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.hours_submit", _l("Set working hours"), _MANAGED_CHECKED),
        Route("GET", "holidays.announced", _l("Until when days off are announced"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.announced_submit", _l("Set until when days off are announced"), _MANAGED_CHECKED),
        Route("GET", "holidays.change", _l("A change of the days off, with what it moved"), managed_lines()),
        Route("POST", "holidays.go_on", _l("Let due dates follow a change of the days off"), managed_lines()),
        *AUDIT,
        Route("GET", "rights.index", _l("This page"), page_lines(ADMINISTRATORS | AUDITORS)),
    ),
)  # fmt: skip


def routes_by_key(routes: Iterable[Route] = ROUTES) -> dict[tuple[str, str], Route]:
    """Return the routes by method and endpoint."""
    return {(route.method, route.endpoint): route for route in routes}
