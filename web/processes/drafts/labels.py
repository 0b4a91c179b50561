"""Labels for the states and events of process drafts, and messages for failed proposals and approvals.

A draft that drops or alters a legally required step must cite its grounds: the change of law that allows it. A scenario
is a saved test run, which is replayed before approval.
"""

from __future__ import annotations

from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import (
    DeploymentRejected,
    DraftOvertaken,
    DraftState,
    InvalidArgument,
    NotAuthorized,
    Severity,
)
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.drafts.approvers import approves_alone
from saanphaen.web.processes.text.findings import DescribedProblem
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.processes.deploy_rules.required_steps import NEED_GROUNDS
from saanphaen.workflows.simulation.test_runs.scenarios import SET_ASIDE

STATES: Final[dict[DraftState, LazyString]] = {
    DraftState.EDITING: _l("being edited"),
    DraftState.PROPOSED: LazyString(
        lambda: _("waiting for approval") if approves_alone() else _("waiting for a second person")
    ),
    DraftState.APPROVED: _l("approved, not yet effective"),
    DraftState.DEPLOYED: _l("in force"),
    DraftState.DISCARDED: _l("draft set aside"),
}
EVENTS: Final[dict[str, LazyString]] = {
    "created": _l("Created"),
    "proposed": _l("Proposed"),
    "withdrawn": _l("Withdrawn for editing"),
    "returned": _l("Returned to its author"),
    "approved": _l("Approved by a second person"),
    "approved_alone": _l("Approved by its author alone, as this installation allows"),
    "deployed": _l("Put in force"),
    "unchanged": _l("Put in force; identical to the current version, so no new version was created"),
    "refused": _l("Failed validation on its effective date and was returned to its author"),
    "overtaken": _l("Returned to its author, because another version came into force first"),
    "kept_after_rollback": _l("Stays scheduled, although an earlier version was restored"),
    "grounds_named": _l("Legal change cited"),
    "grounds_confirmed": _l("Confirmed that the law no longer requires this step as before"),
    "merged": _l("Merged with the version in force"),
    "undoes_newer": _l("Confirmed that this draft undoes changes of the version in force"),
    "adopted": _l("Reviewed the others' edits and took responsibility for the whole draft"),
    "discarded": _l("Draft set aside"),
    "restored": _l("Editing resumed"),
    SET_ASIDE: _l("Scenarios set aside, because going back undoes what they expect"),
}
_MISSING_INPUT_MESSAGES: Final[dict[str, LazyString]] = {
    "note": _l("Write in one sentence what changes and why."),
    "merge": _l("Nothing is approved yet: merge the draft with the version in force first."),
    "keep": _l("Nothing has changed yet: choose whose change is kept, and confirm what is undone."),
    "read": _l("Nothing has changed yet: confirm that you have read all changes of the draft."),
}
_OMITS_STEP: Final = _l("omits “%(step)s”")
_REASSIGNS_STEP: Final = _l("gives “%(step)s” to another role or unit")
# Keyed by a finding's `how` fact, which says how the step was changed, or else by its validation rule.
_VIOLATION_PHRASES: Final[dict[str, LazyString]] = {
    "out": _OMITS_STEP,
    "required_step_avoided": _OMITS_STEP,
    "doer": _REASSIGNS_STEP,
    "required_step_unit": _REASSIGNS_STEP,
    "required_step_moved": _l("moves “%(step)s” to another place"),
    "otherwise": _l("changes the nature of “%(step)s”"),
}
_CHANGES_CONDITION: Final = _l("changes when “%(step)s” is needed")


def describe_violation(finding: DescribedProblem) -> str:
    """Return a phrase that describes what a draft does to a legally required step."""
    phrase = _VIOLATION_PHRASES.get(finding.facts.get("how", finding.rule), _CHANGES_CONDITION)
    return str(phrase) % {"step": translated(finding.facts["name"])}


def refusal_message(error: Exception) -> str:
    """Return why a draft was not proposed, approved or returned."""
    if isinstance(error, DeploymentRejected):
        if all(problem.rule in NEED_GROUNDS for problem in error.problems if problem.severity is Severity.ERROR):
            return str(_("Nothing is approved yet: confirm the legal change for each step that it concerns."))
        return str(_("Fix the validation errors listed below first."))
    if isinstance(error, DomainError):
        return specific_error_message(error)
    if isinstance(error, NotAuthorized):
        return str(_("Another administrator has to approve it: you cannot approve what you proposed or edited."))
    return str(_MISSING_INPUT_MESSAGES[_missing_input(error)])


def _missing_input(error: Exception) -> str:
    """Return the key in `_MISSING_INPUT_MESSAGES` for the input whose absence caused the error."""
    if isinstance(error, DraftOvertaken):
        return "merge"
    field = error.facts.get("field") if isinstance(error, InvalidArgument) else None
    return str(field) if field in _MISSING_INPUT_MESSAGES else "note"
