"""Downloads the tables of a subscribed CKAN dataset and compares them with the statistics catalogue.

Nothing is written. Each table is read with the answers that the subscription's owner gave in its last import preview,
such as the unit or the meaning of a column.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple

from saanphaen.engine import ProcessEngine, UnitOfWork
from saanphaen.workflows.core.jobs.queue import Progress
from saanphaen.workflows.data.imports.applying import WRITTEN_OUTCOMES, compare
from saanphaen.workflows.data.imports.reading import DataOptions, read_file
from saanphaen.workflows.data.observations import RecordingOutcome
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.data.subscriptions.ckan import Ckan, Transport
from saanphaen.workflows.data.subscriptions.datasets import Dataset, Resource
from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed, SubscriptionFailureCode
from saanphaen.workflows.data.subscriptions.models import Subscription, TableState
from saanphaen.workflows.data.subscriptions.queries import TableStatus, table_statuses
from saanphaen.workflows.data.subscriptions.saved_choices import Answers, answers_of, headings_of
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice
from saanphaen.workflows.imports.store import ParsedFile

MAX_SECONDS: Final = 300.0
MAX_TABLES: Final = 50
# The key of the owner's answer about values that have no unit.
_UNIT_QUESTION: Final = "unit:none"
_TABLE_MATCHERS: Final[tuple[Callable[[TableStatus, Resource], bool], ...]] = (
    lambda known, resource: known.table.resource == resource.id,
    lambda known, resource: replace(resource, name=known.table.name).subject == resource.subject,
)


@dataclass(slots=True)
class FetchedTable:
    """One table during a refresh."""

    resource: Resource
    table_id: int | None = None
    is_ignored: bool = False
    sha256: str = ""
    answers: Answers = field(default_factory=Answers)
    parsed: ParsedFile | None = None
    """None if the file has not changed or was not read."""
    fingerprint: str = ""
    """A hash of the changes that the owner has to review, or an empty string if there are none."""
    error: CatalogueFailed | None = None


class _TableChanges(NamedTuple):
    lines: list[str]  # one for each change, regardless of the file's format
    rejected: int = 0  # cells that cannot be read
    retracted: Sequence[str] = ()  # a hash for each cell without a number, for which the catalogue has one


def fetch_dataset(
    engine: ProcessEngine, transport: Transport, subscription_id: int, progress: Progress
) -> tuple[Dataset, list[FetchedTable]] | None:
    """Return the dataset and its tables, or None if the subscription is gone. Raises `CatalogueFailed`."""
    with engine.reading() as read:
        if (subscription := read.session.get(Subscription, subscription_id)) is None:
            return None
        catalogue = subscription.catalogue
        site = subscription.site
        name = subscription.dataset
    ckan = Ckan(site, transport, seconds=MAX_SECONDS)
    dataset = ckan.dataset(name)
    if not 0 < len(dataset.tables) <= MAX_TABLES:
        raise CatalogueFailed(
            SubscriptionFailureCode.OVER_LIMIT if dataset.tables else SubscriptionFailureCode.NO_TABLES
        )
    with engine.reading() as read:
        tables = _match_known_tables(table_statuses(read.session, subscription_id)[subscription_id], dataset.tables)
    active = [table for table in tables if not table.is_ignored]
    for done, table in enumerate(active):
        progress.report(done, len(active))
        try:
            content = ckan.table(table.resource)
            if (sha256 := hashlib.sha256(content).hexdigest()) != table.sha256:
                table.sha256 = sha256
                with engine.reading() as read:
                    _read_table(read, catalogue, dataset, table, content)
        except FileUnreadable as error:
            detail = " ".join(str(error.facts[name]) for name in ("reason", "limit", "most") if name in error.facts)
            table.error = CatalogueFailed(SubscriptionFailureCode.UNREADABLE, detail)
        except CatalogueFailed as error:
            if error.failure is SubscriptionFailureCode.RATE_LIMITED:
                raise
            table.error = error
    return dataset, tables


def _match_known_tables(known: list[TableStatus], resources: Sequence[Resource]) -> list[FetchedTable]:
    """Recognise each table by its id or its name, or as the replacement of a dataset's only table."""
    pairs: dict[Resource, TableStatus] = {}
    if len(known) == len(resources) == 1 and known[0].state is not TableState.IGNORED:
        pairs[resources[0]] = known.pop()
    for is_same in _TABLE_MATCHERS:
        for resource in resources:
            if resource not in pairs and (
                match := next((candidate for candidate in known if is_same(candidate, resource)), None)
            ):
                pairs[resource] = match
                known.remove(match)
    tables = [FetchedTable(resource) for resource in resources]
    for table in tables:
        if status := pairs.get(table.resource):
            table.table_id = status.table.id
            table.is_ignored = status.state is TableState.IGNORED
            # An unchanged file that needed no review is compared again, because the catalogue may have lost its values.
            table.sha256 = status.table.sha256 if status.table.fingerprint else ""
            table.answers = answers_of(status)
            if status.is_expired:
                table.sha256 = ""
                table.answers = replace(table.answers, rejected=0, retracted=[])
            if not table.is_ignored:
                _forget_outdated_unit(table)
    return tables


def _forget_outdated_unit(table: FetchedTable) -> None:
    """Read a table again if its published unit has changed, without the owner's answer about the former one."""
    answers = table.answers
    if (answers.published_unit, *answers.unit_candidates) != (table.resource.unit, *table.resource.unit_candidates):
        choices = {key: answer for key, answer in answers.choices.items() if key != _UNIT_QUESTION}
        table.answers = replace(answers, choices=choices)
        table.sha256 = ""


def _read_table(read: UnitOfWork, catalogue: str, dataset: Dataset, table: FetchedTable, content: bytes) -> None:
    """Parse a file with the owner's saved answers, and store the result and its fingerprint in `table`."""
    resource = table.resource
    answers = table.answers
    options = DataOptions(
        source=answers.options.get("source", ""),
        measure=answers.options.get("measure", ""),
        unit=answers.options.get("unit", resource.unit),
        unit_candidates=resource.unit_candidates,
        default_source=dataset.publisher,
        default_measure=answers.default_measure or dataset.measure_name(resource),
        url=dataset.url,
        published_on=resource.modified_on.isoformat() if resource.modified_on else "",
        how=Channel.SUBSCRIPTION.value,
    )
    parsed = read_file(read.session, catalogue, content, options)
    headings = headings_of(parsed)
    if answers.choices and set(answers.headings) <= set(headings):
        with suppress(InvalidChoice):  # The preview then asks again.
            parsed = read_file(read.session, catalogue, content, options, answers.choices)
    lines, rejected, retracted = _changes_to_review(read, catalogue, resource.name, parsed)
    if not lines:  # Only a person can remove a stored number, so one must hear of it.
        lines = sorted(set(retracted) - set(answers.retracted))
    if not lines and rejected > answers.rejected:  # New figures that cannot be read must not look like no change.
        lines = [f"{rejected} rejected"]
    table.parsed = replace(parsed, sha256=table.sha256)
    table.fingerprint = hashlib.sha256("\n".join(sorted(lines)).encode()).hexdigest() if lines else ""
    table.answers = Answers(
        choices=dict(parsed.choices),
        options=answers.options,
        headings=headings,
        default_measure=options.default_measure,
        published_unit=resource.unit,
        rejected=rejected,
        retracted=list(retracted),
        unit_candidates=list(resource.unit_candidates),
    )


def _changes_to_review(read: UnitOfWork, catalogue: str, name: str, parsed: ParsedFile) -> _TableChanges:
    """Compare a parsed file with the catalogue."""
    # A doubt does not change how the file is read. Its owner is asked only if the file brings a change.
    if parsed.refusal or any(
        question.choice.aspect is not Aspect.DOUBT for question in parsed.interpretation.questions
    ):
        sheets = parsed.source.sheets if parsed.source else ()
        return _TableChanges(["unread", *(ascii(row.values) for sheet in sheets for row in sheet.rows)])
    comparison = compare(read.session, catalogue, name, parsed.content, now=read.now)
    written = (change.observation for change in comparison.changes.items if change.outcome in WRITTEN_OUTCOMES)
    lines = [
        repr(observation._replace(number=None if observation.number is None else observation.number.normalize()))
        for observation in written
    ]
    kept = (change.observation for change in comparison.changes.items if change.outcome == RecordingOutcome.KEPT)
    retracted = [hashlib.sha256(repr(observation).encode()).hexdigest()[:16] for observation in kept]
    return _TableChanges(lines, len(comparison.table.rejected), retracted)
