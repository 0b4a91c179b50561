"""What may be begun inside ad-hoc sub-processes: a person chooses, when and how often they find it right."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING

from engine.errors import InstanceNotFound
from engine.execution import stepper
from engine.execution.run import lock_run
from engine.execution.transaction import Transaction
from engine.services.authority import check
from engine.services.commands import Commands
from engine.services.ids import number
from engine.services.instances import Instances
from engine.states import InstanceState
from engine.views import AdHocChoice, Instance

if TYPE_CHECKING:
    from engine.interpreter.process import LoadedProcess


class OptionalWork:
    """The verbs and the read of ad-hoc sub-processes."""

    def __init__(self, tx: Transaction, commands: Commands, instances: Instances) -> None:
        self._tx = tx
        self._commands = commands
        self._instances = instances

    def choices(self, instance_id: str) -> list[AdHocChoice]:
        """Return the ad-hoc sub-processes that run, with what may be begun in each now.

        Raises:
            InstanceNotFound: There is none with this id.
        """
        found = self._instances.get(instance_id)
        if found.state not in (InstanceState.ACTIVE, InstanceState.SUSPENDED):
            return []
        elements = self._tx.models.get(self._tx.connection, found.definition_id).process.elements
        return [
            AdHocChoice(
                id=token,
                element_id=element_id,
                name=elements[element_id].name or element_id,
                elements={key: elements[key].name or key for key in choices},
                may_conclude=may_conclude,
            )
            for token, element_id, choices, may_conclude in stepper.choices(self._tx, int(found.id))
        ]

    def activate(
        self, instance_id: str, ad_hoc: str, elements: Sequence[str], *, idempotency_key: str | None = None
    ) -> Instance:
        """Begin elements inside an ad-hoc sub-process, named by its id in the diagram or of its choice.

        Raises:
            InstanceNotFound: There is none with this id.
            InstanceNotActive: It is not active.
            InvalidArgument: It is none of what may be chosen.
            StateConflict: No such sub-process runs, or several do; or nothing may be begun in it now.
            NotAuthorized: The actor may not.
            IdempotencyMismatch: The key was used for another command.
        """
        arguments = {"instance": instance_id, "ad_hoc": ad_hoc, "elements": list(elements)}
        chosen: dict[str, object] = {"elements": list(elements)}
        return self._act(
            ("activate", "elements_chosen"),
            arguments,
            chosen,
            lambda process: process.activate(ad_hoc, elements),
            idempotency_key,
        )

    def conclude(self, instance_id: str, ad_hoc: str, *, idempotency_key: str | None = None) -> Instance:
        """End an ad-hoc sub-process because somebody says that it is done; it is named as in `activate`.

        Raises:
            InstanceNotFound: There is none with this id.
            InstanceNotActive: It is not active.
            StateConflict: No such sub-process runs, or several do; or a condition ends it.
            NotAuthorized: The actor may not.
            IdempotencyMismatch: The key was used for another command.
        """
        arguments = {"instance": instance_id, "ad_hoc": ad_hoc}
        return self._act(
            ("conclude", "optional_work_done"),
            arguments,
            {},
            lambda process: process.conclude(ad_hoc),
            idempotency_key,
        )

    def _act(
        self,
        named: tuple[str, str],
        arguments: Mapping[str, object],
        details: Mapping[str, object],
        act: Callable[[LoadedProcess], None],
        idempotency_key: str | None,
    ) -> Instance:
        """Do one act in an ad-hoc sub-process; `named` are the command and its line in the history."""
        command, kind = named
        instance_id, ad_hoc = str(arguments["instance"]), str(arguments["ad_hoc"])
        run_id = number(instance_id, InstanceNotFound)
        check(self._tx, "activate", self._instances.get(instance_id))

        def advance() -> Instance:
            run = lock_run(self._tx, run_id)
            run.ensure_active()
            known = {token: element for token, element, *_ in stepper.choices(self._tx, run.id)}
            run.record(kind, known.get(ad_hoc, ad_hoc), dict(details), by=self._tx.actor)
            stepper.advance(run, act)
            run.save()
            self._tx.dispatch()
            return self._instances.get(instance_id)

        return self._commands.once(Instance, command, arguments, advance, idempotency_key)
