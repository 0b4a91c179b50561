"""Finds tasks, cases and processes for the global search. The engine has its own index of tasks and subjects.

Each source pairs a function that finds and ranks records with one that describes them. A subject is the plan or case
that an instance is about, identified by its business key. `search.shared` computes a result once for all sources, and
`opens` returns whether the user may open a route. A result's `tone` is the style of its status: "active" for open work
and "late" for a problem.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import case, false, or_, select, true

from saanphaen.engine import (
    Cache,
    Condition,
    Draft,
    DraftState,
    EngineTables,
    Instance,
    ProcessDefinition,
    Query,
    Task,
    TaskList,
    find_subjects,
)
from saanphaen.web.core.composition import composition, present_user
from saanphaen.web.core.permissions.partner_masking import hides_opinion_author
from saanphaen.web.core.permissions.route_guards import opens
from saanphaen.web.core.permissions.visibility import task_filter
from saanphaen.web.core.search.sources import Result, SearchRequest, SearchSource
from saanphaen.web.core.text.formatting import format_due_date, short_date
from saanphaen.web.core.text.labels import INSTANCE_STATES, TASK_STATES, label
from saanphaen.web.core.text.request_results import request_status
from saanphaen.web.core.text.translated_names import in_both_languages, translated
from saanphaen.web.processes.drafts.labels import STATES
from saanphaen.web.processes.start import find_startable_process
from saanphaen.web.processes.tasks.inbox_page.english_names import match_search_words
from saanphaen.web.processes.tasks.page_sections.case_numbers import subject_of_cited_case
from saanphaen.web.processes.text.choices import MAX_CHOICES
from saanphaen.workflows.core.search.keywords import era_variants
from saanphaen.workflows.core.search.statements import has_similar_word
from saanphaen.workflows.core.search.terms import Rank, SearchTerms, normalised, normalised_name
from saanphaen.workflows.core.search.typing_errors import TypedWord
from saanphaen.workflows.organization.custom_cases import is_custom_case
from saanphaen.workflows.processes.requests.listing import ListedRequest, requests_of

_INSTANCES: Final = EngineTables.instances.c
_SUBJECTS: Final = EngineTables.subjects.c
_TASK_LISTS: Final = (TaskList.TO_DO, TaskList.WAITING, TaskList.DONE)
_TASKS_FOR_SPELLING: Final = 50
_step_name_cache: Final = Cache[tuple[str, str], list[str]](512)
_PROCESS_WORD: Final = re.compile(r"กระบวนการ|กระบวนงาน|แผนภาพ|\b(?:process(?:es)?|workflows?|diagrams?)\b")
_OPEN_DRAFTS: Final = (DraftState.EDITING, DraftState.PROPOSED, DraftState.APPROVED)
Case = tuple[Instance, str]
"""A case with the URL at which the user sees it."""


def _latest_definitions(search: SearchRequest) -> Sequence[ProcessDefinition]:
    return search.read.deployments.find(latest_only=True, limit=MAX_CHOICES)


def _search_text(search: SearchRequest) -> str:
    """Return the text to search for. A case number is replaced with that case's subject."""
    return subject_of_cited_case(search.read, search.terms.text) or search.terms.text


def _matching_tasks(search: SearchRequest) -> list[Task]:
    tasks = {task.id: task for text in era_variants(_search_text(search)) for task in _tasks_with_text(search, text)}
    return list(tasks.values())


def _tasks_with_text(search: SearchRequest, text: str) -> list[Task]:
    read = search.read
    named = match_search_words(read, text)
    criteria = replace(task_filter(present_user()), groups=present_user().all_groups, text=text, named=named)
    tasks: dict[str, Task] = {}
    for task_list in _TASK_LISTS:
        if len(tasks) < search.limit:
            page = read.inbox.page(task_list, criteria, limit=search.limit)
            tasks |= {task.id: task for task in page.items if not hides_opinion_author(task)}
    return list(tasks.values())


def _find_tasks(search: SearchRequest) -> Iterator[tuple[Rank, Task]]:
    for task in search.shared_matches(_matching_tasks):
        rank = search.terms.rank(*in_both_languages(task.name or ""))
        yield (Rank.TEXT if task.ended_at else rank), task


def _similar_tasks(search: SearchRequest, _typed: TypedWord) -> list[str]:
    return search.shared(_task_texts)


def _task_texts(search: SearchRequest) -> list[str]:
    """Return the names and subjects of the first tasks in each of the user's lists."""
    criteria = replace(task_filter(present_user()), groups=present_user().all_groups)
    pages = (search.read.inbox.page(task_list, criteria, limit=_TASKS_FOR_SPELLING) for task_list in _TASK_LISTS)
    tasks = [task for page in pages for task in page.items if not hides_opinion_author(task)]
    texts = {text for task in tasks for text in (*in_both_languages(task.name or ""), task.business_key or "")}
    return list(map(normalised_name, sorted(texts)))


def _similar_cases(search: SearchRequest, typed: TypedWord) -> Sequence[str]:
    if not opens("processes.instance"):
        return []
    subjects = select(_SUBJECTS.words).where(has_similar_word(_SUBJECTS.words, typed))
    return search.read.session.scalars(subjects.limit(search.limit)).all()


def _subject_titles(search: SearchRequest, records: Sequence[Task | Instance]) -> dict[str | None, str]:
    keys = sorted({record.business_key for record in records if record.business_key})
    subjects = composition().panels.subjects(search.read, keys, linked=False)
    return {key: translated(subjects[key].title) if key in subjects else key for key in keys}


def _describe_tasks(search: SearchRequest, tasks: Sequence[Task]) -> Iterator[Result]:
    subjects = _subject_titles(search, tasks)
    requests = requests_of(search.read, [task for task in tasks if task.ended_at])
    for task in tasks:
        is_late = task.ended_at is None and task.due_at is not None and task.due_at <= search.read.now
        normal_tone = "" if task.ended_at else "active"
        result = Result(
            title=translated(task.name) or task.element_id,
            url=url_for("tasks.show", task_id=task.id),
            icon="inbox",
            context=[subjects.get(task.business_key)],
            status=_("Overdue") if is_late else label(TASK_STATES, task.state),
            tone="late" if is_late else normal_tone,
            facts=[(_("Due date"), format_due_date(task.due_at))] if task.due_at else (),
        )
        yield _with_state(result, requests.get(task.instance_id) if task.ended_at else None)


def _with_state(result: Result, listed: ListedRequest | None) -> Result:
    """Show the state of the request to which a result belongs, because "done" could be read as "approved"."""
    if listed is None:
        return result
    status = request_status(listed.state)
    return replace(result, status=status.label, tone=status.tone)


def _case_urls(search: SearchRequest) -> dict[int, str]:
    """Return the URLs of the matching cases, by instance ID.

    Administrators and auditors open every case. Others reach a custom case through one of its tasks.
    """
    if not opens("processes.instance"):
        tasks = (
            task
            for task in search.shared_matches(_matching_tasks)
            if is_custom_case(task.process_id, task.business_key)
        )
        first_tasks = {task.business_key: task for task in reversed(list(tasks))}.values()
        return {int(task.instance_id): url_for("tasks.show", task_id=task.id) for task in first_tasks}
    session = search.read.session
    subjects = (find_subjects(session.connection(), text) for text in era_variants(_search_text(search)))
    has_subject = or_(*map(_INSTANCES.business_key.in_, subjects))
    # Without CASE, PostgreSQL expects hardly any roots and compares each of them with every subject.
    is_root = case((_INSTANCES.id == _INSTANCES.root_id, true()), else_=false())
    cases = select(_INSTANCES.id).where(has_subject, is_root)
    case_ids = session.scalars(cases.order_by(_INSTANCES.started_at.desc()).limit(search.limit))
    return {case_id: url_for("processes.instance", instance_id=case_id) for case_id in case_ids}


def _find_cases(search: SearchRequest) -> Iterator[tuple[Rank, Case]]:
    if urls := _case_urls(search):
        query = Query([Condition("id", list(urls))], order=["-started_at"], limit=search.limit)
        for hit in search.read.queries.instances(query).hits:
            yield search.terms.rank(hit.record.business_key or ""), (hit.record, urls[int(hit.record.id)])


def _describe_cases(search: SearchRequest, cases: Sequence[Case]) -> Iterator[Result]:
    subjects = _subject_titles(search, [instance for instance, _url in cases])
    requests = requests_of(search.read, [instance for instance, _url in cases])
    for instance, url in cases:
        definition = search.read.deployments.get(instance.definition_id)
        normal_tone = "" if instance.ended_at else "active"
        result = Result(
            title=subjects[instance.business_key],
            url=url,
            icon="activity",
            context=[translated(definition.name), short_date(instance.started_at)],
            status=_("stuck") if instance.has_incident else label(INSTANCE_STATES, instance.state),
            tone="late" if instance.has_incident else normal_tone,
        )
        yield _with_state(result, requests.get(instance.id))


def _name_terms(search: SearchRequest) -> SearchTerms:
    """Return the search without the word "process", which the names of processes rarely contain."""
    terms = SearchTerms.parse(_PROCESS_WORD.sub(" ", search.terms.text))
    return terms if terms.words else search.terms


def _step_names(search: SearchRequest, definition: ProcessDefinition) -> list[str]:
    key = (definition.key, definition.bundle_hash)
    names = _step_name_cache.get(key)
    if names is None:
        elements = search.read.deployments.process(definition.id).elements.values()
        names = [normalised(" ".join(in_both_languages(element.name))) for element in elements if element.name]
        _step_name_cache.put(key, names)
    return names


def _find_processes(search: SearchRequest) -> Iterator[tuple[Rank, ProcessDefinition]]:
    """Find processes by name and, for users who may read diagrams, by steps, most matches first."""
    may_read_diagrams = opens("processes.version")
    terms = _name_terms(search)
    by_steps = []
    for definition in search.shared(_latest_definitions):
        names = (*in_both_languages(definition.name or ""), translated(definition.name), definition.key)
        if terms.match(*names) and (may_read_diagrams or find_startable_process(search.read, definition)):
            yield terms.rank(*names), definition
        elif may_read_diagrams and (count := _count_matches(terms, _step_names(search, definition))):
            by_steps.append((count, definition))
    for _count, definition in sorted(by_steps, key=lambda match: -match[0]):
        yield Rank.TEXT, definition


def _count_matches(terms: SearchTerms, names: Sequence[str]) -> int:
    return sum(terms.are_in(name) for name in names if terms.words[0] in name)


def _similar_processes(search: SearchRequest, typed: TypedWord) -> Iterator[str]:
    may_read_diagrams = opens("processes.version")
    for definition in search.shared(_latest_definitions):
        name = normalised_name(" ".join(in_both_languages(definition.name or "")))
        if may_read_diagrams:
            yield " ".join((name, *_step_names(search, definition)))
        elif any(typed.surroundings(name)) and find_startable_process(search.read, definition):
            yield name


def _draft_texts(search: SearchRequest) -> list[str]:
    return [normalised(f"{draft.title} {draft.note}") for draft in search.shared(_open_drafts)]


def _open_drafts(search: SearchRequest) -> list[Draft]:
    return search.read.drafts.find(states=_OPEN_DRAFTS) if opens("processes.draft") else []


def _find_drafts(search: SearchRequest) -> Iterator[tuple[Rank, Draft]]:
    """Find the newest open drafts by title and note, for users who may open drafts."""
    terms = _name_terms(search)
    translate = search.translate or str
    for draft in search.shared(_open_drafts):
        titles = (draft.title, translate(draft.title))
        if terms.match(*titles, draft.note, translate(draft.note), "drafts proposals ร่าง ข้อเสนอ"):
            yield terms.rank(*titles), draft


def _describe_drafts(_search: SearchRequest, drafts: Sequence[Draft]) -> Iterator[Result]:
    for draft in drafts:
        yield Result(
            title=translated(draft.title),
            url=url_for("processes.draft", draft_id=draft.id),
            icon="pencil",
            context=[_("Process drafts")],
            status=STATES[draft.state],
            text=draft.note,
        )


def _describe_processes(_search: SearchRequest, definitions: Sequence[ProcessDefinition]) -> Iterator[Result]:
    for definition in definitions:
        if opens("processes.version"):
            url = url_for("processes.version", definition_id=definition.id)
            status = _("Version %(number)s", number=definition.version)
        else:
            url = url_for("processes.new_matter", process=definition.key)
            status = _("Start a case")
        yield Result(title=translated(definition.name) or definition.key, url=url, icon="diagram-3", status=status)


SOURCES: Final = (
    SearchSource("tasks", _find_tasks, _describe_tasks, similar_texts=_similar_tasks, titles=_task_texts),
    SearchSource("cases", _find_cases, _describe_cases, similar_texts=_similar_cases),
    SearchSource("processes", _find_processes, _describe_processes, similar_texts=_similar_processes),
    SearchSource("processes", _find_drafts, _describe_drafts, texts=_draft_texts),
)
