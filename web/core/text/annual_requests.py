"""Describes a project's annual budget request for plan editions, comparisons and the undo list."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import gettext as _

from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.rule_facts import FLAGS
from saanphaen.workflows.processes.decision_tables.contracts import PROJECT_INPUTS


def request_type(request: Request) -> str:
    """Return the list or part that a request belongs to."""
    if request.administration:
        return str(_("Administration budget"))
    parts = [request.ministry or _("Part %(number)s", number=request.part)]
    if request.flagship:
        parts.append(_("Flagship project"))
    return " · ".join(parts)


def request_facts(request: Request) -> Iterator[tuple[str, str]]:
    """Yield headings and texts. A file shows the start of its hash, so that a replaced one differs."""
    yield _("Type of request"), request_type(request)
    yield _("From the development plan"), "✓" if request.from_plan else ""
    answers = [PROJECT_INPUTS["works"].choices[request.facts.works]] if request.facts.works else []
    answers += [PROJECT_INPUTS[name].label for name in FLAGS if getattr(request.facts, name)]
    yield _("Answers for the checks"), "\n".join(map(translated, answers))
    for evidence in request.evidence:
        file = f"{evidence.file_name} ({evidence.sha256[:8]})" if evidence.sha256 else ""
        yield _("Evidence of readiness"), " · ".join(filter(None, (evidence.note, file)))
