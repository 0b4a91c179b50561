"""The page on which a planner matches all lines of a budget statement with activities in one save.

The national budget does not list the plan's activities (the targets), so the planner confirms which ones each line pays
for. A line's remainder is the part that is not assigned yet.
"""

from __future__ import annotations

import re
from collections import defaultdict
from typing import Final

from flask import render_template, request

from saanphaen.web.budget.layout import load_readable_year
from saanphaen.web.budget.statements import labels
from saanphaen.web.budget.statements.importer import BudgetImporter
from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import Action, Code, Many, Parameter, QueryOrAction
from saanphaen.web.core.pagination import offset_page
from saanphaen.workflows.budget.ledger.imports import STAGES
from saanphaen.workflows.budget.ledger.lines import current_statements
from saanphaen.workflows.budget.ledger.matching.commands import lines_to_match
from saanphaen.workflows.budget.ledger.matching.suggestions import load_match_targets
from saanphaen.workflows.budget.ledger.states import ProjectState, StatementKind

MATCHED_KINDS: Final = (*STAGES, StatementKind.REGISTERED, StatementKind.SPENDING)
_MATCH: Final = re.compile(r"([0-9]{1,18}(?:,[0-9]{1,18})*):([0-9]{1,18})")
_VERSION: Final = re.compile(r"([0-9]{1,18}):([0-9]{1,18})")


class MatchingQuery(QueryOrAction):
    """The statement, page and line that the matching page shows."""

    kind = Code()
    page = Parameter(int)
    edit = Parameter(int)


class MatchesAction(Action):
    """The ticked matches, and the versions of the shares that they replace."""

    matches = Many(str, name="match")
    versions = Many(str, name="seen")


def sent_matches() -> dict[tuple[int, ...], set[int]]:
    """Return the ticked activities of each group. A tick has the form `line,line:activity`."""
    matches = defaultdict(set)
    for match in filter(None, map(_MATCH.fullmatch, MatchesAction().matches)):
        line_ids = tuple(dict.fromkeys(map(int, match[1].split(","))))
        matches[line_ids].add(int(match[2]))
    return matches


def sent_versions() -> dict[int, int]:
    """Return the versions of the shares that the page offered to replace, by line id."""
    versions = filter(None, map(_VERSION.fullmatch, MatchesAction().versions))
    return {int(version[1]): int(version[2]) for version in versions}


def matching_page(year_id: int) -> str:
    """Render the matching page. After a rejected save, the planner's selection is kept."""
    from saanphaen.workflows.budget.ledger.matching.groups import alternative_targets, group_lines

    query = MatchingQuery()
    with reading() as read:
        frame = load_readable_year(read, year_id)
        current = current_statements(read.session, [year_id])[year_id]
        kinds = [kind for kind in MATCHED_KINDS if kind in current]
        preferred_kinds = (query.kind, StatementKind.ACT, StatementKind.ALLOTMENT, *kinds)
        statement = next((current[kind] for kind in preferred_kinds if kind in kinds), None)
        lines = lines_to_match(read.session, statement) if statement else []
        targets = load_match_targets(read.session, year_id, lines)
        offered = [target for target in targets if frame.may_write and target.activity.state == ProjectState.ACTIVE]
        groups = group_lines(lines, offered, query.edit)
        page = offset_page("page", len(groups))
        latest = max((STAGES.index(kind) for kind in kinds if kind in STAGES), default=len(STAGES))
        return render_template(
            "budget/statements/matching.html",
            frame=frame,
            tab="budget_statements.matching",
            words=labels,
            kinds=kinds,
            statement=statement,
            groups=[
                (group, alternative_targets(group, offered) if group.needs_matching else [])
                for group in page.slice(groups)
            ],
            page=page,
            query=query,
            ticked=set(MatchesAction().matches) if request.method == "POST" else None,
            targets={target.activity.id: target for target in targets},
            remainders=[member.remainder for member in lines if member.remainder],
            unfunded=[target for target in targets if target.is_planned and not target.assigned_satang],
            next_stage=next(iter(STAGES[latest + 1 :]), None),
            file_extensions=BudgetImporter.file_extensions,
        )
