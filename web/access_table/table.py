"""Who gets which answer at which address: the table that a test asks line by line and that auditors read as a page.

One line for each address, method and object; whoever a line does not name is refused. The test of the table
(tests/security/test_access_table.py) asks every line as everybody, so that it cannot say what the product does not do.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from flask_babel import lazy_gettext as _l

from web.access_table.processes import STARTS_AND_ROLES
from web.access_table.tasks import MOVERS, TASKS
from web.access_table.terms import (
    ADMINISTRATORS,
    AUDITORS,
    CLUSTER_PLANNERS,
    CYCLE_DESK,
    ELSEWHERE,
    EVERYBODY,
    GUESTS,
    IN_OFFICE,
    NOBODY,
    PLANNERS,
    PROVINCE,
    READERS,
    SEES,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    audited_lines,
    line,
    managed_lines,
    page_lines,
    seen_lines,
    written_lines,
)

_PLANS: Final = (
    Thing.OWN_PLAN, Thing.CLUSTERS_PLAN, Thing.NEIGHBOURS_PLAN, Thing.PLAN_IN_REGION, Thing.FAR_PLAN,
    Thing.FINISHED_PLAN,
)  # fmt: skip
_FILES: Final = (Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN, Thing.FINISHED_PLAN)
_CYCLES: Final = (Thing.CYCLE, Thing.FINISHED_CYCLE, Thing.FAR_CYCLE)
_OVERSEERS: Final = ADMINISTRATORS | AUDITORS
"""Who reads the rules of the system: versions of processes, repairs, ladders, orders."""
_HEADS: Final = ADMINISTRATORS | {"governor", "province_office_head"}
_NO_OFFICE: Final = Line(Thing.UNKNOWN, {Answer.UNKNOWN: ADMINISTRATORS}, Answer.FORBIDDEN)
_STAFFED: Final = (line(Thing.KNOWN, _HEADS, Answer.FORBIDDEN), _NO_OFFICE)
_NONE_TO_READ: Final = Line(Thing.UNKNOWN, {Answer.UNKNOWN: _OVERSEERS}, Answer.FORBIDDEN)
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
        Route("GET", "plans.plan", _l("The page of a plan"), seen_lines(*_PLANS)),
        Route("GET", "plans.diagram", _l("The diagram of a plan's process"), seen_lines(*_PLANS)),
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
                    **dict.fromkeys(_PLANS, ADMINISTRATORS | AUDITORS),
                    Thing.OWN_PLAN: READERS, Thing.FINISHED_PLAN: READERS,
                    Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS | {"cluster_head"} | ADMINISTRATORS | AUDITORS,
                },
                *_PLANS,
            ),
            line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("POST", "plans.files.upload", _l("Attach a file to a plan"), (
            *written_lines(
                {
                    Thing.OWN_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS, Thing.FINISHED_PLAN: PLANNERS,
                },
                *_PLANS, ends=Answer.CHECKED,
            ),
            line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("POST", "plans.files.begin", _l("Begin an edition as a copy of the last one"), (
            *written_lines(
                {
                    Thing.OWN_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS, Thing.FINISHED_PLAN: PLANNERS,
                },
                *_PLANS,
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
        Route("GET", "processes.index", _l("The deployed processes"), page_lines(_OVERSEERS)),
        Route("GET", "processes.version", _l("A version of a process"), managed_lines(who=_OVERSEERS)),
        Route(
            "GET", "processes.standing", _l("Where the running plans of a version stand"), managed_lines(who=_OVERSEERS)
        ),
        Route("GET", "processes.plans_at_step", _l("The running plans at a step"), managed_lines(who=_OVERSEERS)),
        Route("GET", "processes.diagram", _l("The diagram of a version"), managed_lines(who=_OVERSEERS)),
        Route("GET", "processes.file", _l("A file of a version"), managed_lines(who=_OVERSEERS)),
        Route("GET", "processes.archive", _l("All files of a version"), managed_lines(who=_OVERSEERS)),
        Route("GET", "processes.compare", _l("Two versions of a process compared"), managed_lines(who=_OVERSEERS)),
        Route("GET", "processes.undone", _l("What going back to an earlier version changes"), managed_lines()),
        Route("POST", "processes.put_back", _l("Propose to go back to an earlier version"), managed_lines()),
        Route("GET", "processes.deploy", _l("The form for a new version"), page_lines(ADMINISTRATORS)),
        Route("POST", "processes.deploy_submit", _l("Propose a new version by its files"), page_lines(ADMINISTRATORS)),
        Route("GET", "processes.drafts", _l("The drafts of processes"), page_lines(ADMINISTRATORS)),
        Route("POST", "processes.begin_draft", _l("Begin a draft"), page_lines(ADMINISTRATORS)),
        Route("GET", "processes.draft", _l("A draft with what the check says"), managed_lines()),
        Route("GET", "processes.held_back", _l("Running plans that could not go over to a draft"), managed_lines()),
        Route("GET", "processes.edit_draft", _l("The editor of diagrams"), managed_lines()),
        Route("GET", "processes.draft_steps", _l("The steps of a draft as a list"), managed_lines()),
        Route("GET", "processes.draft_step", _l("A step of a draft"), managed_lines()),
        Route("POST", "processes.save_step", _l("Say who does a step, and until when"), managed_lines()),
        Route("GET", "processes.draft_condition", _l("When a way of a draft is taken"), managed_lines()),
        Route("POST", "processes.save_condition", _l("Say when a way is taken"), managed_lines()),
        Route("POST", "processes.change_steps", _l("Add, move, connect or take out steps"), managed_lines()),
        Route("POST", "processes.undo_step", _l("Undo the latest change from the list"), managed_lines()),
        Route("GET", "processes.draft_forms", _l("The forms of a draft"), managed_lines()),
        Route("GET", "processes.draft_form", _l("A form of a draft, and how people see it"), managed_lines()),
        Route("POST", "processes.begin_form", _l("Begin a form"), managed_lines()),
        Route("POST", "processes.save_form", _l("Change the fields of a form"), managed_lines()),
        Route("POST", "processes.name_form", _l("Give a form another name"), managed_lines()),
        Route("POST", "processes.preview_form", _l("Try a form out"), managed_lines()),
        Route(
            "POST", "processes.remove_form", _l("Take a form out of a draft"), managed_lines(answer=Answer.CHECKED)
        ),
        Route("GET", "processes.draft_decisions", _l("The decisions of a draft"), managed_lines()),
        Route("GET", "processes.draft_decision", _l("The table of a decision"), managed_lines()),
        Route("GET", "processes.decision_file", _l("A decision file of a draft"), managed_lines()),
        Route("POST", "processes.begin_decision", _l("Begin a table"), managed_lines()),
        Route("POST", "processes.save_decision", _l("Change or try the table of a decision"), managed_lines()),
        Route("POST", "processes.import_decisions", _l("Take decisions of other tools into a draft"), managed_lines()),
        Route(
            "POST", "processes.remove_decision", _l("Take a decision out of a draft"),
            managed_lines(answer=Answer.CHECKED),
        ),
        Route("GET", "processes.draft_archive", _l("All files of a draft"), managed_lines()),
        Route("GET", "processes.draft_diagram", _l("The diagram of a draft"), managed_lines()),
        Route("POST", "processes.present_at_draft", _l("Who else has a draft open"), managed_lines()),
        Route("POST", "processes.save_draft", _l("Keep what was drawn"), managed_lines()),
        *STARTS_AND_ROLES,
        Route("GET", "processes.draft_comments", _l("Comments at steps"), managed_lines()),
        Route("POST", "processes.comment_on_draft", _l("Pin a comment to a step, or answer one"), managed_lines()),
        Route("POST", "processes.tell_drawn", _l("What a change of a diagram does"), managed_lines()),
        Route("POST", "processes.compare_meanwhile", _l("What two drew on a draft at the same time"), managed_lines()),
        Route("POST", "processes.copy_draft", _l("Keep what was drawn as a draft of its own"), managed_lines()),
        Route("POST", "processes.propose_draft", _l("Propose a draft to a second person"), managed_lines()),
        Route("POST", "processes.act_on_draft", _l("Approve, return, take back or lay aside a draft"), managed_lines()),
        Route("GET", "processes.migration", _l("Where running plans can go"), managed_lines()),
        Route(
            "POST", "processes.migrate", _l("Move running plans to another version"),
            managed_lines(answer=Answer.CHECKED),
        ),
        Route("GET", "processes.moved", _l("What has become of plans that were moved"), managed_lines()),
        Route("POST", "processes.move_back", _l("Take back the move of many plans"), managed_lines()),
        Route("POST", "processes.undo_migration", _l("Take the move of a plan back"), managed_lines()),
        Route("GET", "processes.try_draft", _l("The own trial of a draft"), managed_lines()),
        Route("POST", "processes.begin_draft_trial", _l("Begin a trial of a draft"), managed_lines()),
        Route("POST", "processes.play_trial", _l("Answer, wait or take a message in the own trial"), managed_lines()),
        Route("GET", "processes.system_answer", _l("What the system answers in the own trial"), managed_lines()),
        Route("POST", "processes.choose_system_answer", _l("Choose what the system answers there"), managed_lines()),
        Route("POST", "processes.turn_trial_back", _l("Take back what was done in the own trial"), managed_lines()),
        Route("POST", "processes.keep_scenario", _l("Keep the own trial as a scenario of the draft"), managed_lines()),
        Route("POST", "processes.act_on_scenarios", _l("Play, accept or remove scenarios of a draft"), managed_lines()),
        Route("GET", "processes.instance", _l("A run of a process"), managed_lines(who=_OVERSEERS)),
        Route("POST", "processes.act_on_instance", _l("Pause a run, let it go on, or end it"), managed_lines()),
        Route("POST", "processes.choose", _l("Begin optional work of a run"), managed_lines()),
        Route("GET", "processes.repair", _l("What can be done to put a run right"), managed_lines()),
        Route(
            "POST", "processes.carry_out_repair", _l("Put a run right, or see what would come of it"),
            managed_lines(),
        ),
        Route("GET", "processes.repair_requests", _l("Repairs that were asked for"), page_lines(_OVERSEERS)),
        Route(
            "POST", "processes.save_repair_rule", _l("Say when a second person is asked"),
            page_lines(ADMINISTRATORS),
        ),
        Route("GET", "processes.repair_request", _l("A repair that was asked for"), managed_lines(who=_OVERSEERS)),
        Route("POST", "processes.answer_repair_request", _l("Approve, refuse or take back a repair"), managed_lines()),
        Route("GET", "first_steps.index", _l("What begins an installation"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.health", _l("Workers, and what waits for them"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.watch", _l("Whether a worker lives"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.index", _l("What is stuck"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.show", _l("A case that is stuck"), managed_lines()),
        Route("GET", "operations.asked_acts", _l("What waits for a second administrator"), page_lines(_OVERSEERS)),
        Route("POST", "operations.found_acts", _l("Search in what was asked for"), page_lines(_OVERSEERS)),
        Route(
            "GET", "operations.asked_act", _l("An act that waits for a second administrator"),
            managed_lines(who=_OVERSEERS),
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
        Route("GET", "ladders.index", _l("The ladders of reminders"), page_lines(_OVERSEERS)),
        Route("GET", "enclosures.index", _l("Which files a step asks for"), page_lines(_OVERSEERS)),
        Route("POST", "enclosures.save", _l("Change which files a step asks for"), page_lines(ADMINISTRATORS)),
        Route("GET", "substitutes.index", _l("Who may act for whom"), page_lines(_OVERSEERS)),
        Route("GET", "substitutes.show", _l("Who may act for a role"), managed_lines(who=_OVERSEERS)),
        Route("POST", "substitutes.change", _l("Change who may act for a role"), managed_lines()),
        Route("POST", "ladders.assign", _l("Say for whom a ladder is"), page_lines(ADMINISTRATORS)),
        Route("GET", "ladders.ahead", _l("Who would be told on a day"), page_lines(_OVERSEERS)),
        Route("GET", "ladders.show", _l("A ladder with its versions"), managed_lines(who=_OVERSEERS)),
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
        Route("GET", "audit.index", _l("Search all histories"), page_lines(AUDITORS)),
        Route("GET", "audit.files", _l("Who has read the files"), page_lines(AUDITORS)),
        Route("GET", "audit.accounts", _l("What was done with accounts"), page_lines(AUDITORS)),
        Route("GET", "audit.authority", _l("Appointments and orders"), page_lines(AUDITORS)),
        Route("GET", "audit.report", _l("Audit report of the plan"), audited_lines(*_PLANS)),
        Route("POST", "audit.search", _l("Search by plan, person, act and day"), page_lines(AUDITORS)),
        Route("POST", "audit.check", _l("Verify chains and anchors"), page_lines(AUDITORS)),
        Route("GET", "audit.progress", _l("How far the verification is"), page_lines(AUDITORS)),
        Route("POST", "audit.export", _l("Export the whole history"), page_lines(AUDITORS)),
        Route("GET", "rights.index", _l("This page"), page_lines(ADMINISTRATORS | AUDITORS)),
    ),
)  # fmt: skip


def routes_by_key(routes: Iterable[Route] = ROUTES) -> dict[tuple[str, str], Route]:
    """Return the routes by method and endpoint."""
    return {(route.method, route.endpoint): route for route in routes}
