"""Asks the user to confirm an action that affects other people, after showing its effects.

The action is really executed. If it has effects on others that the page has not shown, it is rolled back and the page
shows those effects. What the user confirmed is therefore what happens, even if somebody else acted in the meantime.

`Effects.found` lists the effects, and the confirmation sends their `Effects.fingerprint` back.
The `fate` of an effect is its kind.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, TypeVar

import structlog
from flask import Flask, render_template, request
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading, transact, trying
from saanphaen.web.core.http.submitted_forms import FORM_TOKEN, SENT_FROM
from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.core.text.formatting import clock_time, short_date
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.units import UnitNames, unit_names
from saanphaen.workflows.plans.process.action_preview import (
    Effect,
    Effects,
    ExtraEffects,
    OutstandingStep,
    SideEffectKind,
    already_due_jobs,
    collect_side_effects,
    run_follow_up_jobs,
)

log = structlog.get_logger(__name__)
Result = TypeVar("Result")
PAGE: Final = 10
FINGERPRINT: Final = "effects"
"""The form field that carries the fingerprint of the effects that the page showed."""
_BROWSE_BUTTONS: Final = ("effects_find", "effects_page")
"""The buttons that search or page through the effects without confirming them."""
_OWN_FIELDS: Final = frozenset({"csrf_token", FORM_TOKEN, SENT_FROM, FINGERPRINT, "effects_sought", *_BROWSE_BUTTONS})


_OUTCOME_TEXTS: Final[Mapping[SideEffectKind, LazyString]] = {
    SideEffectKind.OVER: _l("ends in this cycle; the plan in force stays"),
    SideEffectKind.CARRIED: _l("is carried over to the next edition"),
    SideEffectKind.ENDS: _l("ends unfinished"),
    SideEffectKind.CLOSED: _l("is no longer awaited"),
    SideEffectKind.UNANSWERED: _l("has no answer yet"),
    SideEffectKind.LATER: _l("moves to a later batch"),
    SideEffectKind.LEAVES: _l("no longer holds the position"),
    SideEffectKind.ALONE: _l("has no assignee"),
    SideEffectKind.RESTS: _l("is paused"),
    SideEffectKind.AGAIN: _l("is open again"),
}
_PENDING_WORK_TEXTS: Final[Mapping[OutstandingStep, LazyString]] = {
    OutstandingStep.SENDING: _l("%(what)s; it is not sent yet"),
    OutstandingStep.CORRECTION: _l("%(what)s; it was returned to be corrected"),
    OutstandingStep.SCREENING: _l("%(what)s; it is sent, and is waiting for the screening"),
}
_SUMMARY_TEXTS: Final[Mapping[SideEffectKind, Callable[[int], object]]] = {
    SideEffectKind.OVER: lambda _n: _(
        "The plan ends permanently in this cycle. The unit, its offices and the national desk are notified."
    ),
    SideEffectKind.CARRIED: lambda n: ngettext(
        "%(num)d remark or input is carried over to the next edition.",
        "%(num)d remarks or inputs are carried over to the next edition.",
        n,
    ),
    SideEffectKind.ENDS: lambda n: ngettext(
        "%(num)d open task ends unfinished.", "%(num)d open tasks end unfinished.", n
    ),
    SideEffectKind.CLOSED: lambda n: ngettext(
        "%(num)d input is no longer awaited.", "%(num)d inputs are no longer awaited.", n
    ),
    SideEffectKind.UNANSWERED: lambda n: _("Offers without an answer: %(count)s. They can still be answered.", count=n),
    SideEffectKind.LATER: lambda n: ngettext(
        "%(num)d plan moves to a later batch.", "%(num)d plans move to a later batch.", n
    ),
    SideEffectKind.LEAVES: lambda n: ngettext("%(num)d person loses a position.", "%(num)d people lose a position.", n),
    SideEffectKind.ALONE: lambda n: ngettext(
        "%(num)d open task has no assignee.", "%(num)d open tasks have no assignee.", n
    ),
    SideEffectKind.RESTS: lambda n: ngettext("%(num)d open task is paused.", "%(num)d open tasks are paused.", n),
    SideEffectKind.DATE: lambda n: ngettext("%(num)d scheduled date changes.", "%(num)d scheduled dates change.", n),
    SideEffectKind.MOVES: lambda n: ngettext(
        "%(num)d open task gets a new due date.", "%(num)d open tasks get a new due date.", n
    ),
    SideEffectKind.AGAIN: lambda n: ngettext("%(num)d task is open again.", "%(num)d tasks are open again.", n),
}


@dataclass(frozen=True, slots=True)
class Question:
    """The texts of a separate confirmation page, for an action whose own page cannot show its effects."""

    title: str
    button: str
    back: str = ""  # the URL that cancels; without one, a button leads back to the submitted form


class ConfirmationNeeded(Exception):
    """Expected the page to have shown how this action affects others, but it did not; nothing was done."""

    def __init__(self, effects: Effects, question: Question | None = None) -> None:
        super().__init__(effects.fingerprint)
        self.effects = effects
        self.question = question


@dataclass(frozen=True, slots=True)
class Line:
    """One effect as text: who is affected (`whose`), which item (`what`) and how it changes (`becomes`)."""

    whose: str
    what: str
    becomes: str


@dataclass(frozen=True, slots=True)
class Shown:
    """An action's effects as a page shows them, with summary counts and one page of the list.

    `sought` is the search text, `found` is the number of matches, and `fingerprint` identifies the effects.
    """

    # One sentence for each kind of effect, with its count.
    sums: Sequence[str]
    lines: Sequence[Line]
    found: int
    total: int
    page: Page
    sought: str
    fingerprint: str
    can_be_withdrawn: bool
    changed: bool  # whether the effects differ from those that the user confirmed

    @property
    def is_long(self) -> bool:
        """Whether the list has more than one page, and so needs a search field."""
        return self.total > PAGE


def register(app: Flask) -> None:
    """Handle `ConfirmationNeeded` with a confirmation page that carries the submitted form unchanged."""
    app.register_error_handler(ConfirmationNeeded, _render_confirmation)


def _render_confirmation(error: ConfirmationNeeded) -> tuple[str, int]:
    question = error.question
    assert question is not None, "a view that asks nothing shows the effects itself"
    with reading() as read:
        preview = told_effects(read, error.effects)
        page = render_template("confirm.html", shown=preview, question=question, sent=sent_again())
        return page, 409 if preview.changed else 200


def sent_again(changed: Mapping[str, str] | None = None) -> list[tuple[str, str]]:
    """Return the submitted fields for a confirmation page to carry. `changed` replaces some, or drops them if empty."""
    changed = changed or {}
    excluded = _OWN_FIELDS | changed.keys()
    fields = [(name, value) for name, value in request.form.items(multi=True) if name not in excluded]
    return [*fields, *((name, value) for name, value in changed.items() if value)]


def transact_shown(
    action: Callable[[UnitOfWork], Result],
    *,
    further: ExtraEffects | None = None,
    question: Question | None = None,
) -> Result:
    """Run an action like `transact`, but only if the user has confirmed its effects on others.

    Args:
        action: The action to run.
        further: A function that finds additional effects.
        question: The texts of a separate confirmation page. Omit it if the view shows the effects itself.

    Raises:
        ConfirmationNeeded: The effects have not been confirmed, or have changed since they were shown.
    """
    confirmed = confirmed_fingerprint()

    def run_if_confirmed(uow: UnitOfWork) -> Result:
        # Only the engine events that the action adds count towards its effects.
        since = len(uow.happened)
        result = action(uow)
        effects = collect_side_effects(uow, first_event_index=since, extra_effects=further)
        if effects.found and effects.fingerprint != confirmed:
            raise ConfirmationNeeded(effects, question)
        return result

    return transact(run_if_confirmed)


def transact_with_what_follows(
    action: Callable[[UnitOfWork], Result],
    *,
    further: ExtraEffects | None = None,
    question: Question | None = None,
    always: bool = False,
) -> Result:
    """Run an action like `transact_shown`, but also preview its effects in later transactions.

    Such effects are caused by messages, signals and timers.

    Args:
        action: The action to run.
        further: A function that finds additional effects.
        question: The texts of a separate confirmation page. Omit it if the view shows the effects itself.
        always: Ask for confirmation even if nobody is affected now, because the action applies to future work.

    Raises:
        ConfirmationNeeded: The effects have not been confirmed, or have changed since they were shown.
    """
    direct: Effects | None = None
    try:
        with trying() as uow:
            waiting = already_due_jobs(uow)
            action(uow)
            direct = collect_side_effects(uow, extra_effects=further)
            run_follow_up_jobs(uow, skipped_jobs=waiting)
            effects = collect_side_effects(uow, extra_effects=further)
    except Exception:  # if only a later step fails, the worker retries it, so preview just the direct effects
        if direct is None:
            raise
        log.warning("effects_not_foretold", exc_info=True)
        effects = direct
    if (effects.found or always) and effects.fingerprint != confirmed_fingerprint():
        raise ConfirmationNeeded(effects, question)

    def run_if_unchanged(uow: UnitOfWork) -> Result:
        result = action(uow)
        if collect_side_effects(uow, extra_effects=further).fingerprint != direct.fingerprint:
            raise ConfirmationNeeded(effects, question)
        return result

    return transact(run_if_unchanged)


def told_effects(read: Reading, effects: Effects) -> Shown:
    """Describe the effects for display, using the search text and page number of the submitted form."""
    search_text = request.form.get("effects_sought", "").strip()[:100]
    hits = _search(read, effects.found, search_text) if search_text else []
    count = len(hits) if search_text else len(effects.found)
    page = offset_page("effects_page", count, size=PAGE, values=request.form)
    previous_fingerprint = request.form.get(FINGERPRINT, "")
    return Shown(
        sums=[_summary_text(fate, count) for fate, count in effects.counts.items()],
        lines=page.slice(hits) if search_text else list(_describe_effects(read, page.slice(effects.found))),
        found=count,
        total=len(effects.found),
        page=page,
        sought=search_text,
        fingerprint=effects.fingerprint,
        can_be_withdrawn=effects.can_be_withdrawn,
        changed=bool(previous_fingerprint) and previous_fingerprint != effects.fingerprint,
    )


def _search(read: Reading, effects: Sequence[Effect], search_text: str) -> list[Line]:
    return [
        row
        for row in _describe_effects(read, effects)
        if search_text.casefold() in f"{row.whose} {row.what}".casefold()
    ]


def confirmed_fingerprint() -> str | None:
    """Return the fingerprint of the confirmed effects: empty if the user only searches them, None if none appeared."""
    return "" if any(name in request.form for name in _BROWSE_BUTTONS) else request.form.get(FINGERPRINT)


def _describe_effects(read: Reading, effects: Sequence[Effect]) -> Iterator[Line]:
    names = directory().names_of(read.session, {effect.person for effect in effects if effect.person})
    titles = directory().group_titles(read.session, {group for effect in effects for group in effect.groups[:1]})
    units = unit_names(read.session, {effect.unit for effect in effects if not effect.groups})
    for effect in effects:
        position = titles.get(effect.groups[0], "") if effect.groups else _unit_label(units.get(effect.unit))
        person = names.get(effect.person or "", "")
        everybody = str(_("all units without a date of their own")) if effect.fate is SideEffectKind.DATE else "–"
        yield Line(
            " · ".join(filter(None, [position, person])) or everybody,
            translated(effect.name),
            _describe_outcome(effect),
        )


def _unit_label(unit: UnitNames | None) -> str:
    return unit_name(unit, language=language()) if unit is not None else ""


def _describe_outcome(effect: Effect) -> str:
    due = short_date(effect.due) if effect.due is not None else ""
    if effect.fate in {SideEffectKind.MOVES, SideEffectKind.DATE}:
        new = short_date(effect.new_due) if effect.new_due is not None else ""
        if effect.new_due is not None and new == due:
            # only the time changes, because the offices close at another hour
            new = f"{new} {clock_time(effect.new_due)}"
        return str(_("%(old)s → %(new)s", old=due or _("no due date"), new=new or _("no due date")))
    description = str(_OUTCOME_TEXTS[effect.fate])
    # The affected plan still has a step to complete, to which the due date applies.
    if effect.owed is not None:
        description = str(_PENDING_WORK_TEXTS[effect.owed]) % {"what": description}
        return str(_("%(what)s; its unit has until %(date)s", what=description, date=due)) if due else description
    return str(_("%(what)s; due %(date)s", what=description, date=due)) if due else description


def _summary_text(fate: SideEffectKind, count: int) -> str:
    return str(_SUMMARY_TEXTS[fate](count))
