"""Benchmarks uncached computations on plan content: findings, similar projects, duplicates and PDFs.

Findings are the results of the automatic checks, and the book is the whole plan as one document. Each computation is
compared with a minimal baseline.

The findings cover 2,000 projects, and their baseline parses the JSON. `content/duplicates` compares a province's 500
projects with 1,500 others, and its baseline matches names and places exactly. The PDF lists 500 projects, and the
baseline for documents is Typst with the same text but no tables.
"""

from __future__ import annotations

import datetime as dt
import os
import time
from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import count
from typing import Final

import orjson

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.plans.content.checks.findings import list_open_findings
from saanphaen.workflows.plans.content.objects.kinds import Body, Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.content.similarity.across_plans import LocatedProject
from saanphaen.workflows.plans.content.similarity.duplicate_search import (
    DuplicateQuery,
    DuplicateSearchRunner,
    request_search,
)
from saanphaen.workflows.plans.content.similarity.similar_pairs import find_similar_pairs
from saanphaen.workflows.plans.documents.forms import fill_forms, lay_out_book, render_book
from saanphaen.workflows.plans.documents.rendering.filled_forms import Imprint
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf, as_pdf_book
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import TimedAction, Timings
from tests.benchmarks.workloads.content_plans import FRAME, objects

_IMPRINT: Final = Imprint(
    title="แผนพัฒนาจังหวัดลำปาง",
    unit="จังหวัดลำปาง",
    edition=1,
    day=dt.date(2026, 12, 1),
    code="ab12",
    address="https://plans.example/check/ab12",
)
# Typst templates that print the same text without its layout.
_BASELINE_FORMS_TEMPLATE: Final = """#let forms = json(bytes(sys.inputs.forms))
#set text(font: forms.fonts, size: 8pt, lang: "th")
#for sheet in forms.sheets { for one in sheet.tables { for row in one.rows { par(row.map(c => c.text).join(" ")) } } }
"""
_BASELINE_BOOK_TEMPLATE: Final = """#let forms = json(bytes(sys.inputs.forms))
#set text(font: forms.fonts, size: 10.5pt, lang: "th")
#let sheets = forms.book.appendices.map(it => it.sheets).flatten()
#let entries = forms.book.passages.filter(it => it.at("level", default: 0) in (1, 2, 3)) + forms.book.appendices
#set document(keywords: "contents" + " 1" * entries.len())
#for one in forms.book.passages + sheets.map(it => it.tables).flatten() {
  for row in one.at("rows", default: (one.at("runs", default: ()),)) { par(row.map(c => c.text).join(" ")) }
}
"""


def measure_jobs(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure each computation alternately with its baseline."""
    small_size, large_size, printed_size = run.full_or_quick((2_000, 10_000, 500), (20, 40, 2))
    items = list(objects(small_size, chapters=0))
    file = _file(items)
    yield from _measure_rows(
        run, "findings", lambda: list_open_findings(Content(FRAME, items)), partial(orjson.loads, file), 5
    )
    for name, sample, rounds in (("pairs-2000", items, 3), ("pairs-10000", list(objects(large_size, chapters=0)), 1)):
        yield from _measure_rows(
            run, name, partial(_count_similar_pairs, sample), partial(_count_distinct_projects, sample), rounds
        )
    file = _file(list(objects(printed_size, chapters=0)))
    yield from _measure_rows(
        run,
        "pdf",
        partial(_pdf, file, DocumentStyle()),
        partial(_pdf, file, DocumentStyle(source=_BASELINE_FORMS_TEMPLATE)),
        1,
    )
    if not run.quick:
        yield from _measure_rows(run, "pdf-with-briefs", partial(_pdf, file, DocumentStyle(), briefs=True), None, 1)
    file = _file(list(objects(*run.full_or_quick((150, 60), (1, 1)))))
    yield from _measure_rows(
        run, "book", partial(render_book, file, _IMPRINT, DocumentStyle()), partial(_baseline_book, file), 1
    )


def measure_duplicate_search(run: BenchmarkRun, engine: ProcessEngine, plan_key: str) -> Iterator[Measurement]:
    """Measure the duplicate search from request to stored result. A quarter of the projects are the province's."""
    items = list(objects(run.full_or_quick(2_000, 20), chapters=0))
    summaries = Content(FRAME, items).map_projects(summary_of).values()
    projects = [LocatedProject.of(FRAME.unit, summary) for summary in summaries]
    own_count = len(projects) // 4
    rotations = count()

    def job() -> int:
        others = deque(projects[own_count:])
        others.rotate(next(rotations))  # An identical request would reuse the stored result.
        with engine.unit_of_work() as uow:
            request_search(uow, DuplicateQuery.of(get_document(uow.session, plan_key).id, projects[:own_count], others))
        return DuplicateSearchRunner(engine).run_due_searches()

    yield from _measure_rows(run, "duplicates", job, partial(_count_distinct_projects, items), 3)


def _measure_rows(
    run: BenchmarkRun, name: str, product: TimedAction, baseline: TimedAction | None, rounds: int
) -> Iterator[Measurement]:
    product_times = Timings(clock=_cpu_time_with_children)
    baseline_times = Timings(clock=_cpu_time_with_children)
    for _ in range(run.full_or_quick(rounds, 1)):
        with run.profiled():
            product_times.time_call(product)
        if baseline is not None:
            baseline_times.time_call(baseline)
    yield run.row(f"content/{name}", product_times.median, baseline and baseline_times.median)
    yield run.row(f"content/{name}/cpu", product_times.median_cpu, baseline and baseline_times.median_cpu)


def _cpu_time_with_children() -> int:
    used = os.times()
    return time.process_time_ns() + int((used.children_user + used.children_system) * 1e9)


def _count_similar_pairs(items: Sequence[Item[Body]]) -> int:
    return len(list(find_similar_pairs(Content(FRAME, items))))


def _count_distinct_projects(items: Sequence[Item[Body]]) -> int:
    return len({(node.body.name, node.body.places) for node in items if isinstance(node.body, Project)})


def _pdf(file: bytes, style: DocumentStyle, *, briefs: bool = False) -> bytes:
    forms = fill_forms(file, _IMPRINT, style)
    return as_pdf(forms if briefs else replace(forms, briefs=[]), style, file)


def _baseline_book(file: bytes) -> bytes:
    style = DocumentStyle(source=_BASELINE_BOOK_TEMPLATE)
    return as_pdf_book(lay_out_book(file, _IMPRINT, style), style, file)[0]


def _file(items: Sequence[Item[Body]]) -> bytes:
    return file_of_items(FRAME, items)
