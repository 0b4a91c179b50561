"""The fixed slots of the task page, and how features fill them.

A feature returns a `Contribution`. Its template calls the methods of `Slots`, such as `fact`, `concern` and `detail`.
Any other output of that template is discarded, so a feature cannot add a panel of its own.

`caller` is the body of a Jinja `{% call %}` block. The methods return an empty string because Jinja prints the result.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from flask import current_app
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Task
from saanphaen.web.core.runtime.dispatch import template_variables
from saanphaen.web.core.task_panels.briefing import MAX_FACTS, Concern, Fact, Severity

DETAILS: Final = {
    "documents": _l("Documents"),
    "comparison": _l("What has changed"),
    "remarks": _l("Remarks and opinions"),
    "history": _l("Conversation"),
    "diagram": _l("Diagram"),
    "proof": _l("Evidence"),
    "about": _l("Assignment, deadline and legal basis"),
}
"""The parts that load on demand, in the order of the page."""

_SUBJECT_CODE: Final = re.compile(r"edition|sends|change-case|changed-project-\d+")

Body = Callable[[], str]


@dataclass(frozen=True, slots=True)
class Contribution:
    """A template that fills slots. It gets `task`, `title`, `context` and `load`.

    `load` returns what only the body of a detail needs, so the template calls it there. Its result and the context are
    masked for partners, but not what a function inside the context returns.
    """

    template: str
    context: Mapping[str, Any] = field(default_factory=dict)
    title: str = ""
    load: Callable[[], Mapping[str, Any]] = dict


class ActionLink(NamedTuple):
    """A link to the page on which part of the work is done."""

    label: str
    url: str
    code: str
    is_main: bool
    fills_table: bool = False  # A returned form offers such a link with its table, and not with its summary.


class TaskDocument(NamedTuple):
    """The document that a task signs or decides on."""

    title: str
    url: str
    is_pdf: bool

    @property
    def picture_url(self) -> str:
        """The URL of the first page's picture, which the PDF's own route sends. Other formats have none."""
        return f"{self.url}{'&' if '?' in self.url else '?'}picture=1" if self.is_pdf else ""


class DetailSection(NamedTuple):
    """The content that one feature shows in a detail."""

    title: str
    code: str
    body: Body


@dataclass(slots=True)
class Slots:
    """The content that all features have contributed to one task page."""

    opened: set[str] = field(default_factory=set)  # Only these details are rendered.
    facts: list[Fact] = field(default_factory=list)
    more_facts: list[Fact] = field(default_factory=list)  # The detail "about" shows those that do not fit.
    concerns: list[Concern] = field(default_factory=list)
    actions: list[ActionLink] = field(default_factory=list)
    links: list[ActionLink] = field(default_factory=list)
    document: TaskDocument | None = None
    subject: str = ""  # The HTML of a table that the task asks to check.
    omitted_field_keys: set[str] = field(default_factory=set)
    # The HTML of the upload field.
    upload: str = ""
    blocking_reason: str = ""
    is_stopped: bool = False  # A concern must be settled on another page before the task can be completed.
    replaces_form: bool = False
    form_fold: str = ""  # the title of the collapsed section that holds the form
    is_form_open: bool = False
    request_view: Any = None  # For a task of a request, the request around which the page is arranged.
    suggestions: dict[str, Collection[str]] = field(default_factory=dict)
    sections: dict[str, list[DetailSection]] = field(default_factory=lambda: {name: [] for name in DETAILS})

    @property
    def details(self) -> dict[str, LazyString]:
        """The titles of the details that have content, by name."""
        return {name: title for name, title in DETAILS.items() if self.sections[name]}

    @property
    def subject_facts(self) -> list[Fact]:
        """The facts that say what is decided on. Of earlier steps' answers, that is the first, usually the request."""
        request = next((fact for fact in self.facts if fact.has_answers), None)
        return [fact for fact in self.facts if fact is request or _SUBJECT_CODE.fullmatch(fact.code)]

    def says_returned(self, task_id: str) -> bool:
        """Return whether the request's state, or a concern with the code `returned`, tells of a return."""
        if self.request_view:
            return bool(self.request_view.is_returned_to(task_id))
        return any(concern.code == "returned" for concern in self.concerns)

    def fact(
        self,
        code: str,
        url: str = "",
        *,
        label: str = "",
        needs_label: bool = False,
        essential: bool = False,
        caller: Body,
    ) -> str:
        """Add a line that the person must know. Of several facts with one code, the first is kept.

        The `label` shows beside a document. With `needs_label`, it also starts the line on every other page.

        If the list above the form is full, an `essential` fact takes the place of its last line, or of the last
        answers of an earlier step if it shows several.
        """
        if all(fact.code != code for fact in (*self.facts, *self.more_facts)):
            if essential and len(self.facts) == MAX_FACTS:
                answers = [index for index, fact in enumerate(self.facts) if fact.has_answers]
                self.more_facts.insert(0, self.facts.pop(answers[-1] if len(answers) > 1 else -1))
            target = self.facts if len(self.facts) < MAX_FACTS else self.more_facts
            target.append(Fact(caller().strip(), url, code, label, needs_label))
        return ""

    def concern(self, severity: str, code: str, url: str = "", *, first: bool = False, caller: Body) -> str:
        """Add a concern, unless the list already has the same text. With `first`, it leads those of its severity."""
        text = caller().strip()
        if text and all(concern.text != text for concern in self.concerns):
            self.concerns.insert(0 if first else len(self.concerns), Concern(Severity(severity), text, url, code))
        return ""

    def action(
        self,
        label: str,
        url: str,
        code: str,
        *,
        main: bool = False,
        replaces_form: bool = False,
        fills_table: bool = False,
    ) -> str:
        """Add a link above the form. Only the first main action is emphasized."""
        is_main = main and not any(action.is_main for action in self.actions)
        self.actions.append(ActionLink(label, url, code, is_main, fills_table))
        self.replaces_form |= replaces_form
        return ""

    def link(self, label: str, url: str, code: str) -> str:
        """Add a link to the task's heading, after its due date."""
        self.links.append(ActionLink(label, url, code, is_main=False))
        return ""

    def fold_form(self, title: str, *, opened: bool) -> str:
        """Put the form into a collapsible section, because the main action is the usual way to do the task."""
        self.form_fold = title
        self.is_form_open = opened
        return ""

    def show_request(self, view: object) -> str:
        """Make the page that of a request (`web.processes.requests.page.RequestView`), with the task as one part."""
        self.request_view = view
        return ""

    def suggest(self, list_id: str, texts: Collection[str]) -> str:
        """Offer texts to the input whose `list` attribute has this id."""
        self.suggestions[list_id] = texts
        return ""

    def show_document(self, title: str, url: str, *, is_pdf: bool = True) -> str:
        """Arrange the page around a document. A later call replaces an earlier one, as a letter does its enclosure."""
        self.document = TaskDocument(title, url, is_pdf)
        return ""

    def summary(self, *, caller: Body) -> str:
        """Set what the task asks to check, such as a table. It appears above the facts."""
        self.subject = caller()
        return ""

    def leave_to_others(self, *keys: str) -> str:
        """Do not ask for these fields of the form while they are optional and empty."""
        self.omitted_field_keys.update(keys)
        return ""

    def attachments(self, *, caller: Body) -> str:
        """Set the upload field for files that are submitted with the form."""
        self.upload = caller()
        return ""

    def stop(self) -> str:
        """Disable every decision except returning the work. The caller adds a concern that says why."""
        self.is_stopped = True
        return ""

    def wait(self, *, caller: Body) -> str:
        """Disable every decision except returning the work, and show the reason above the form."""
        self.blocking_reason = caller()
        return ""

    def detail(self, name: str, code: str, title: str = "", *, opened: bool = False, caller: Body) -> str:
        """Add a section to a detail. Its body runs later, if at all, so do not call this inside a loop or `with`."""
        self.sections[name].append(DetailSection(title, code, caller))
        if opened:
            self.opened.add(name)
        return ""


def fill_slots(
    task: Task, contributions: Iterable[Contribution], *, opened: Collection[str] = (), **shared: object
) -> Slots:
    """Run the templates of the contributions. They may query the database, so the caller keeps its session open."""
    slots = Slots(set(opened))
    calls = (slots.summary, slots.fact, slots.concern, slots.action, slots.attachments, slots.wait, slots.detail)
    variables: dict[str, Any] = {"task": task, "slots": slots, "page": None, "only_detail": ""}
    variables = template_variables() | variables | {call.__name__: call for call in calls} | shared
    for contribution in contributions:
        template = current_app.jinja_env.get_template(contribution.template)
        template.render(variables, context=contribution.context, title=contribution.title, load=contribution.load)
    return slots
