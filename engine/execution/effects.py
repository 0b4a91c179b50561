"""Turns the effects of one interpreter step into an instance's rows, audit entries and events.

A step runs an instance up to its next waits, such as user tasks, timers and messages. The interpreter writes nothing
itself. It returns effects, such as "this element was entered" or "this wait was opened".
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.engine import codec, events
from saanphaen.engine.errors import InvalidVariables
from saanphaen.engine.execution import correlation, element_instances
from saanphaen.engine.execution.close_waits import close_instance, close_waits
from saanphaen.engine.execution.due_dates import describe_due_date, resolve_due_and_follow_up
from saanphaen.engine.execution.event_fields import instance_event_fields
from saanphaen.engine.execution.incidents import open_incident, resolve_incidents_of_closed_jobs
from saanphaen.engine.execution.jobs import insert_immediate_job
from saanphaen.engine.execution.open_waits import correlation_pair, open_waits
from saanphaen.engine.execution.tenants import check_candidates
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.interpreter import contract
from saanphaen.engine.states import InstanceState, JobKind

# Takes a wait's ID and the name of the state part that stores it, and returns the variables in its scope.
VisibleVariables = Callable[[str, str], Mapping[str, object]]
_PATH_EFFECTS: Final = frozenset(
    {contract.ElementEntered, contract.ElementLeft, contract.FlowTaken, contract.VariableChanged}
)


class EffectWriter:
    """Stores the effects of one step. Call `prepare`, which can still reject the step, and then `write`."""

    def __init__(self, tx: Transaction, instance: LockedInstance, effects: Sequence[contract.Effect]) -> None:
        self._tx = tx
        self._instance = instance
        self._effects = effects
        # Filtered once, because a step can have very many path effects but has few others.
        self._non_path_effects = [effect for effect in effects if type(effect) not in _PATH_EFFECTS]
        self._opened_waits: dict[str, contract.Wait] = {}
        self._closed_waits: dict[str, contract.WaitClosed] = {}
        self._ended: contract.InstanceEnded | None = None
        self._result = ""  # The serialised final variables, if the instance has ended.
        # The due time and follow-up time of each new task, by wait ID.
        self._due: dict[str, tuple[dt.datetime | None, dt.datetime | None]] = {}

    def prepare(self, variables_at: VisibleVariables) -> None:
        """Classify the effects and calculate due dates. Nothing is written, so a failure needs no rollback.

        Raises:
            StepFailed: A task's due date or candidates are refused, or a final variable cannot be stored exactly.
        """
        for effect in self._non_path_effects:
            if isinstance(effect, contract.WaitOpened):
                self._opened_waits[effect.wait.id] = effect.wait
            elif isinstance(effect, contract.WaitClosed):
                if self._opened_waits.pop(effect.wait_id, None) is None:
                    self._closed_waits[effect.wait_id] = effect
            elif isinstance(effect, contract.InstanceEnded):
                self._result = self._serialize_variables(effect.variables)
                self._ended = effect
        for wait in list(self._opened_waits.values()):
            if wait.kind is not contract.WaitKind.USER_TASK:
                continue
            check_candidates(self._instance, wait)
            if wait.resumed is not None and wait.resumed.moments is not None:
                # The new task inherits the due date of the earlier task that it resumes.
                self._instance.tasks_passing_on_due_date.add(wait.resumed.task)
            if not (wait.due_date is None and wait.follow_up_date is None and wait.resumed is None):
                variables = variables_at(wait.id, wait.part)
                dated_wait = replace(wait, due_date=describe_due_date(self._tx, wait, variables, self._tx.now))
                settings = self._instance.deployed.process.elements[wait.element_id].user_task
                self._due[wait.id] = resolve_due_and_follow_up(self._tx, dated_wait, variables, self._tx.now, settings)
                self._opened_waits[wait.id] = dated_wait

    def _serialize_variables(self, variables: Mapping[str, object]) -> str:
        try:
            return codec.dumps(variables).decode()
        except InvalidVariables as error:
            raise contract.StepFailed(self._instance.deployed.process.id, "invalid_variables", str(error)) from error

    @property
    def ended(self) -> bool:
        """Whether this step ends the instance."""
        return self._ended is not None

    @property
    def opened_waits(self) -> Collection[contract.Wait]:
        """The waits that this step opens and leaves open."""
        return self._opened_waits.values()

    @property
    def closed_waits(self) -> Collection[contract.WaitClosed]:
        """The earlier waits that this step closes."""
        return self._closed_waits.values()

    def write(self, *, submitted: Mapping[str, object], handled: frozenset[str], had_one_token: bool = False) -> None:
        """Write the rows and audit entries of all effects, and emit their events.

        Args:
            submitted: The variables that the command's own audit entry already contains.
            handled: Waits whose rows the command itself has closed.
            had_one_token: Whether the token that the command acted on was the instance's only token.
        """
        tx = self._tx
        instance = self._instance
        thrown = [effect for effect in self._non_path_effects if isinstance(effect, contract.MessageThrown)]
        pairs: list[tuple[str, str | None]] = [(message.name, message.correlation_key) for message in thrown]
        pairs += [pair for wait in self._opened_waits.values() if (pair := correlation_pair(wait))]
        if pairs:
            correlation.lock_correlation(tx, pairs)  # Lock before writing any row, to keep one lock order.
        self._record_history(submitted)
        element_instances.record(instance, self._effects)
        close_waits(tx, instance, self._closed_waits.values(), already_closed=handled)
        if self._opened_waits:
            open_waits(tx, instance, self._opened_waits.values(), self._due)
        self._throw(thrown)
        if self._ended is not None:
            self._end(self._ended, waits_for_nothing=had_one_token and self._closed_waits.keys() == handled)
        else:
            resolve_incidents_of_closed_jobs(tx, instance)
        if instance.parent_id is not None:
            self._notify_parent()

    def _record_history(self, submitted: Mapping[str, object]) -> None:
        instance = self._instance
        emits_path_events = bool(self._tx.ports.listeners) and self._tx.config.path_events
        changed: list[list[object]] = []
        flows: list[str] = []
        for effect in self._effects:
            if isinstance(effect, contract.ElementEntered):
                instance.record_element_entered(effect.element_id, flows)
                flows = []
                if emits_path_events:
                    facts = instance_event_fields(self._tx, instance)
                    self._tx.emit(events.ElementEntered(**facts, element_id=effect.element_id))
            elif isinstance(effect, contract.FlowTaken):
                flows.append(effect.flow_id)
            elif isinstance(effect, contract.VariableChanged):
                if effect.name not in submitted or submitted[effect.name] != effect.value:
                    changed.append([effect.scope_element_id, effect.name, effect.value])
            elif isinstance(effect, contract.ElementLeft):
                if effect.cancelled:
                    instance.record("element_cancelled", effect.element_id)
            else:
                self._record_other_effect(effect)
        if changed:
            instance.record("variables_changed", None, {"changes": changed})

    def _record_other_effect(self, effect: contract.Effect) -> None:
        instance = self._instance
        if isinstance(effect, contract.MessageThrown):
            instance.record("message_thrown", effect.element_id, {"name": effect.name, "key": effect.correlation_key})
        elif isinstance(effect, contract.SignalThrown):
            instance.record("signal_thrown", effect.element_id, {"name": effect.name})
        elif isinstance(effect, contract.DecisionMade):
            instance.record("decision_made", effect.element_id, effect.details)
        elif isinstance(effect, contract.ErrorUncaught):
            instance.record("error_uncaught", effect.element_id, {"code": effect.code, "message": effect.message})
        elif isinstance(effect, contract.EscalationUncaught):
            instance.record("escalation_uncaught", effect.element_id, {"code": effect.code})

    def _throw(self, thrown: Sequence[contract.MessageThrown]) -> None:
        """Publish the step's messages, broadcast its signals and report its uncaught errors."""
        for message in thrown:
            correlation.publish(
                self._tx,
                message.name,
                message.correlation_key,
                message.variables,
                time_to_live=message.time_to_live,
                tenant=self._instance.isolated_in,
            )
        for effect in self._non_path_effects:
            if isinstance(effect, contract.SignalThrown):
                correlation.broadcast(
                    self._tx,
                    effect.name,
                    effect.variables,
                    except_instance_id=self._instance.id,
                    tenant=self._instance.isolated_in,
                )
            elif isinstance(effect, contract.ErrorUncaught):
                self._report_uncaught_error(effect)

    def _report_uncaught_error(self, error: contract.ErrorUncaught) -> None:
        """Open an incident for administrators, because the instance continues or ends without the failed token."""
        self._instance.end_reason = f"error:{error.code}"
        message = f"Expected an event that catches the error {error.code!r}, but there is none. {error.message}"
        open_incident(
            self._tx,
            self._instance,
            job_id=None,
            element_id=error.element_id,
            code="error_uncaught",
            message=message.strip(),
        )

    def _notify_parent(self) -> None:
        """Report escalations and the instance's end to its parent in one job. Out of order, one would be lost."""
        instance = self._instance
        # The payload's keys are stored: `told` has the reports, and `handed` has an escalation's or error's variables.
        reports: list[dict[str, object]] = [
            {"variables": effect.outputs, "escalation": effect.code, "handed": effect.variables}
            for effect in self._non_path_effects
            if isinstance(effect, contract.EscalationUncaught)
        ]
        if (ended := self._ended) is not None:
            reports.append({"variables": ended.variables, **({"failed": ended.failed} if ended.failed else {})})
            if ended.kind is contract.EndKind.ERROR:
                reports[-1] |= {
                    "error": ended.error_code,
                    "message": ended.error_message,
                    "handed": ended.error_variables,
                }
        if not reports:
            return
        insert_immediate_job(
            self._tx,
            JobKind.CHILD_DONE,
            instance_id=instance.parent_id,
            wait_id=instance.parent_wait_id,
            part=instance.parent_part,
            element_id=instance.parent_element_id,
            payload={"child": instance.id, "told": reports},
        )

    def _end(self, ended: contract.InstanceEnded, *, waits_for_nothing: bool) -> None:
        instance = self._instance
        failed = ended.kind is contract.EndKind.ERROR
        reason = f"error:{ended.error_code}" if failed else instance.end_reason
        if reason is None and ended.kind is contract.EndKind.TERMINATED:
            reason = "terminated"
        instance.variables = self._result
        close_instance(self._tx, instance, InstanceState.COMPLETED, reason, waits_for_nothing=waits_for_nothing)
