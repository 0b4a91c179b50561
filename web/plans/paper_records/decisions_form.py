"""The form for a letter that reports decisions of national bodies, and its description."""

from __future__ import annotations

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import Task
from web.core.composition import Reading
from web.core.forms.page_forms import (
    choice_field,
    choices,
    date_field,
    folded,
    page_form,
    schema,
    text_field,
    years_away,
)
from web.core.text.formatting import long_date
from web.core.text.labels import BODIES, label
from web.core.text.translated_names import translated
from web.organization.approvals.descriptions import Description, describes
from web.organization.approvals.forms import CommandForm, bind, earlier_command, unmark_optional
from web.plans.paper_records.letter_fields import (
    letter_facts,
    letter_fields,
    letter_in,
    long_text,
    past_date,
    plan_url,
    scan_field,
)
from workflows.core.form_values import as_day, day, text
from workflows.organization.bodies import Body, Outcome
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.models import Document
from workflows.plans.paper_records.errors import PaperIncomplete
from workflows.plans.paper_records.external_decisions import (
    RecordDecisions,
    ReportedDecision,
    bodies_ahead,
    outcomes_of,
)
from workflows.plans.paper_records.recording import DATE, NUMBER
from workflows.plans.states import FORWARD

_PARTS = ("outcome", "date", "observations", "reason", "meeting")


def form_of(read: Reading, document: Document) -> CommandForm:
    """Return the form, with a section for each body that has not passed the plan yet."""
    within = {"earliest": years_away(-5), "latest": years_away(2)}
    fix_by = date_field("fix_by", _("Deadline for corrections"), required=False, within=within)
    sections = (_section(read, document, body) for body in bodies_ahead(document))
    form = page_form(read, schema("decisions", *letter_fields(), *sections, folded(fix_by)))
    earlier = earlier_command(read, RecordDecisions)
    bound = unmark_optional(bind(form, _values(earlier) if earlier else {}), "_outcome", "_date", "_reason")
    return CommandForm(bound, [scan_field(earlier.letter if earlier else None)])


def command_in(form: CommandForm, task: Task) -> RecordDecisions:
    """Return the command of a submitted form. Raises `PaperIncomplete` for a section that is partly filled in."""
    reported = []
    for body in Body:
        given = {part: text(form.bound.values, f"{body}_{part}") for part in _PARTS}
        if not any(given.values()):
            continue
        if missing := [part for part in ("outcome", "date") if not given[part]]:
            raise PaperIncomplete(field=f"{body}_{missing[0]}")
        outcome, date, *texts = given.values()
        reported.append(ReportedDecision(body, Outcome(outcome), as_day(date), *texts))
    return RecordDecisions(task.id, letter_in(form), tuple(reported), day(form.bound.values, "fix_by"))


def _section(read: Reading, document: Document, body: Body) -> dict[str, object]:
    outcomes = choices([(code, translated(word)) for code, word in outcomes_of(read.session, document, body).items()])
    fields = [
        choice_field(f"{body}_outcome", _("Outcome"), required=False, values=outcomes),
        past_date(f"{body}_date", _("Date of the decision"), required=False),
        text_field(f"{body}_meeting", _("Meeting number"), longest=40, required=False),
        long_text(f"{body}_observations", _("Observations, one per line")),
        long_text(f"{body}_reason", _("Reason, if the plan did not pass")),
    ]
    return {"type": "group", "label": str(label(BODIES, body)), "components": fields}


def _values(command: RecordDecisions) -> dict[str, object]:
    values: dict[str, object] = {NUMBER: command.letter.number, DATE: command.letter.dated, "fix_by": command.fix_by}
    for one in command.decisions:
        given = (str(one.outcome), one.decided_on, one.observations, one.reason, one.meeting_no)
        values |= {f"{one.body}_{part}": value for part, value in zip(_PARTS, given, strict=True)}
    return values


def _describe(read: Reading, command: RecordDecisions) -> Description:
    document = get_document(read.session, read.tasks.get(command.task_id).business_key or "")
    facts = letter_facts(command.letter)
    for one in command.decisions:
        word = outcomes_of(read.session, document, one.body)[one.outcome]
        details = ((_("Meeting number"), one.meeting_no), (_("Reason"), one.reason), (_("Remarks"), one.observations))
        lines = [
            f"{translated(word)} · {long_date(one.decided_on)}",
            *(f"{name}: {said}" for name, said in details if said),
        ]
        facts.append((str(label(BODIES, one.body)), "\n".join(lines)))
    if command.fix_by is not None:
        facts.append((_("Deadline for corrections"), long_date(command.fix_by)))
    return Description(
        facts,
        _effect(command.decisions[-1]),
        result_url=plan_url("plans.plan", document.plan_key),
        form_url=plan_url("paper_records.record", document.plan_key, command.task_id),
    )


def _effect(last: ReportedDecision) -> str:
    if last.outcome in {Outcome.RETURN, Outcome.REJECT}:
        return str(_("When you confirm, the plan goes back to its planners."))
    if last.body is Body.CABINET and last.outcome in FORWARD:
        return str(_("When you confirm, the plan can be announced."))
    return str(_("When you confirm, the plan waits for the next letter."))


describes(RecordDecisions, _l("Decisions received by letter"), _describe)
