"""Evaluates the decisions of business rule tasks.

The task's binding selects the decision's version: the one deployed with the process (`deployment`), the newest with a
given tag (`versionTag`), or else the newest. This module also prepares the trace for the audit log.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from sqlalchemy import bindparam, select

from saanphaen.engine import codec
from saanphaen.engine.decisions import Failure, Outcome, TableRecord, shown
from saanphaen.engine.decisions.evaluation import decide_checked
from saanphaen.engine.execution.decision_cache import Hashes
from saanphaen.engine.execution.decision_rows import TooManyRows, reshape_result
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.feel import FeelError, as_json
from saanphaen.engine.feel.checked.faults import Cause, faults_in
from saanphaen.engine.interpreter.contract import DecisionCall, FailedValue, StepFailed
from saanphaen.engine.interpreter.expressions import explain
from saanphaen.engine.interpreter.failed_values import failures_in
from saanphaen.engine.store import BundleFileRow, DecisionRow

_DECISION: Final = DecisionRow.__table__.c
_BUNDLE_FILE: Final = BundleFileRow.__table__.c
_NEWEST: Final = (
    select(_DECISION.version, _DECISION.file, _DECISION.files)
    .where(_DECISION.key == bindparam("key"))
    .order_by(_DECISION.version.desc())
    .limit(1)
)
_TAGGED: Final = (
    select(_DECISION.version, _DECISION.file, _DECISION.files)
    .where(_DECISION.key == bindparam("key"), _DECISION.version_tag == bindparam("tag"))
    .order_by(_DECISION.version.desc())
    .limit(1)
)
_VERSIONS: Final = (
    select(_DECISION.version, _DECISION.file, _DECISION.files)
    .where(_DECISION.key == bindparam("key"))
    .order_by(_DECISION.version.desc())
)
# DMN files are stored with the kind "other" among the files of a process version.
_BUNDLED: Final = select(_BUNDLE_FILE.name, _BUNDLE_FILE.sha256).where(
    _BUNDLE_FILE.definition_id == bindparam("definition"), _BUNDLE_FILE.kind == "other"
)
_MAX_AUDITED_TABLES: Final = 100  # The limit for one decision's audit entry.
_MAX_AUDITED_BYTES: Final = 2_000  # The limit for one value in that entry.


class DecisionCalls:
    """Evaluates decisions during one step of an instance of the given process version."""

    def __init__(self, tx: Transaction, definition_id: int) -> None:
        self._tx = tx
        self._definition_id = definition_id

    def call(self, call: DecisionCall) -> tuple[object, list[FailedValue], Mapping[str, object]]:
        """Evaluate a decision, and return its result, the errors in it and the details for the audit entry.

        Raises:
            StepFailed: The decision does not exist or cannot be evaluated.
        """
        version, file, hashes = self._find(call)
        files = self._tx.models.decisions.get(self._tx.connection, hashes)
        element = files.files[file].decidable(call.decision_id)
        if element is None:
            raise _not_found_error(call)
        try:
            outcome, checked_value = decide_checked(element, files.files.values(), call.variables, call.checked)
        except FeelError as error:
            raise _evaluation_error(call, f"{error}") from error
        if outcome.failures:
            raise _evaluation_error(call, _describe_failures(outcome.failures))
        faults = [fault for _, fault in faults_in(checked_value)] if call.checked.has_faults else []
        if undecided := next((fault for fault in faults if fault.cause is Cause.TABLE), None):
            raise _evaluation_error(call, explain(undecided))
        result = _result(call, element.variable, outcome)
        if faults and call.result_as:  # The new shape has other places, so the error concerns the whole result.
            checked_value = faults[0].for_result(result)
        failures = failures_in(checked_value, call.element_id) if faults else []
        return result, failures, _audit_details(call, version, outcome)

    def _find(self, call: DecisionCall) -> tuple[int | None, str, Hashes]:
        """Return the version, file name and file hashes of the decision that the call's binding selects."""
        connection = self._tx.connection
        key = call.decision_id
        if call.binding == "deployment":
            return self._find_in_bundle(call)
        if call.binding == "versionTag":
            row = connection.execute(_TAGGED, {"key": key, "tag": call.version_tag or ""}).first()
        else:
            row = connection.execute(_NEWEST, {"key": key}).first()
        if row is None:
            raise _not_found_error(call)
        return row.version, row.file, codec.loads(row.files)

    def _find_in_bundle(self, call: DecisionCall) -> tuple[int | None, str, Hashes]:
        """Find the version of a decision that was deployed together with the calling process version."""
        rows = self._tx.connection.execute(_BUNDLED, {"definition": self._definition_id})
        bundled = {row.name: row.sha256 for row in rows}
        for row in self._tx.connection.execute(_VERSIONS, {"key": call.decision_id}):
            hashes = codec.loads(row.files)
            if hashes.items() <= bundled.items():
                return row.version, row.file, hashes
        raise _not_found_error(call)


def _result(call: DecisionCall, name: str, outcome: Outcome) -> object:
    if not call.result_as:
        return outcome.value
    try:
        return reshape_result(outcome, name, call.result_as)
    except TooManyRows as error:
        raise _evaluation_error(call, f"{error} ({call.decision_id}: result_shape)") from error


def _not_found_error(call: DecisionCall) -> StepFailed:
    binding = f" with version tag {call.version_tag!r}" if call.binding == "versionTag" else ""
    binding = " in the deployment of the process" if call.binding == "deployment" else binding
    message = f"Expected a deployed decision {call.decision_id!r}{binding}, but there is none; deploy it first."
    return StepFailed(call.element_id, "decision_not_found", message)


def _evaluation_error(call: DecisionCall, reason: str) -> StepFailed:
    return StepFailed(call.element_id, "decision_error", f"Decision {call.decision_id!r}: {reason}")


def _describe_failures(failures: tuple[Failure, ...]) -> str:
    first, *more = failures
    return f"{first.message} ({first.element_id}: {first.code})" + (f" and {len(more)} more" if more else "")


def _audit_details(call: DecisionCall, version: int | None, outcome: Outcome) -> dict[str, object]:
    omitted_count = len(outcome.tables) - _MAX_AUDITED_TABLES
    return {
        "decision": call.decision_id,
        "version": version,
        "result": _audit_value(outcome.value),
        "tables": [_table_details(table) for table in outcome.tables[:_MAX_AUDITED_TABLES]],
        **({"more_tables": omitted_count} if omitted_count > 0 else {}),
    }


def _table_details(table: TableRecord) -> dict[str, object]:
    return {
        "table": table.element_id,
        "name": table.name,
        "hit_policy": str(table.hit_policy),
        "inputs": [[label, _audit_value(value)] for label, value in table.inputs],
        "matched": [
            {
                "rule": rule.rule,
                **({"id": rule.id} if rule.id else {}),
                "outputs": {name: _audit_value(value) for name, value in rule.outputs.items()},
                **({"annotations": list(rule.annotations)} if any(rule.annotations) else {}),
            }
            for rule in table.matched
        ],
    }


def _audit_value(value: Any) -> object:
    """Convert a value to JSON for the audit log. A large value is replaced by the start of its text."""
    json_value: object = as_json(value)
    if isinstance(json_value, dict | list | str) and len(codec.dumps(json_value)) > _MAX_AUDITED_BYTES:
        return shown(value)
    return json_value
