"""Writes BPMN for tests: a cursor walks from node to node, `at` moves it, `to` joins what is already there.

process("p").start().user_task("draft", groups="planner").exclusive("ok")
    .flow_if("= approved").end("done")
    .at("ok").otherwise().to("draft")
"""

from __future__ import annotations

from xml.sax.saxutils import escape, quoteattr

from tests.support.engine.bpmn_markup import loop_characteristics, mapping, tag_of
from tests.support.engine.bpmn_outline import Node, Outline, file_of


def process(key: str, name: str | None = None, *, version_tag: str | None = None) -> Builder:
    """Begin a process."""
    builder = Builder(key, name)
    if version_tag:
        builder.extensions.append(f"<zeebe:versionTag value={quoteattr(version_tag)}/>")
    return builder


class Builder(Outline):
    """One process, or the inside of a sub-process: a method for each kind of node."""

    # -- events -----------------------------------------------------------------------------------------------------

    def start(self, key: str = "start", *, interrupting: bool = True, **event: str) -> Builder:
        """A start event: none, or with `message=`, `signal=`, `condition=`, `timer=`/`cycle=`/`date=`."""
        attributes = {} if interrupting else {"isInterrupting": "false"}
        return self._place(Node(key, "startEvent", attributes, inner=self._event(event)), connect=False)

    def end(self, key: str = "end", **event: str) -> Builder:
        """An end event: none, or with `message=`, `signal=`, `error=`, `escalation=`, `terminate="yes"`."""
        node = Node(key, "endEvent", inner=self._event(event))
        node.extensions += self._work(event)
        return self._place(node)

    def catch(self, key: str, **event: str) -> Builder:
        """An intermediate catch event: `timer=`, `date=`, `message=` with `key_=`, `signal=`, `condition=`, `link=`."""
        node = Node(key, "intermediateCatchEvent", inner=self._event(event))
        return self._place(node, connect="link" not in event)

    def throw(self, key: str, *, inputs: dict[str, str] | None = None, **event: str) -> Builder:
        """An intermediate throw event: none, `signal=`, `escalation=`, `message=` with `type=`; it hands over inputs."""
        node = Node(key, "intermediateThrowEvent", inner=self._event(event))
        node.extensions += [*self._work(event), *mapping(inputs, None)]
        return self._place(node)

    def boundary(self, host: str, key: str, *, interrupting: bool = True, **event: str) -> Builder:
        """A boundary event; the cursor goes on from it."""
        attributes = {"attachedToRef": host} | ({} if interrupting else {"cancelActivity": "false"})
        return self._place(Node(key, "boundaryEvent", attributes, inner=self._event(event)), connect=False)

    def also(self, key: str, *, parallel: bool = False, **event: str) -> Builder:
        """One more event at an event that is there; `parallel` lets it wait for all of them."""
        self._nodes[key].inner += self._event(event)
        if parallel:
            self._nodes[key].attributes["parallelMultiple"] = "true"
        return self

    def undo(self, host: str, handler: str) -> Builder:
        """A compensation boundary event `undo_HOST`, joined to the activity that undoes; the cursor stays."""
        cursor = self._cursor
        self.boundary(host, f"undo_{host}", compensate="")
        self._cursor = cursor
        self._nodes[handler].attributes["isForCompensation"] = "true"
        self._associations.append((f"undo_{host}", handler))
        return self

    # -- activities -------------------------------------------------------------------------------------------------

    def user_task(
        self,
        key: str,
        *,
        name: str | None = None,
        groups: str | None = None,
        users: str | None = None,
        assignee: str | None = None,
        due: str | None = None,
        priority: str | None = None,
        form: str | None = None,
        inputs: dict[str, str] | None = None,
        outputs: dict[str, str] | None = None,
        each: str | None = None,
        **many: str,
    ) -> Builder:
        """A user task."""
        node = Node(key, "userTask", {"name": name} if name else {})
        node.extensions.append("<zeebe:userTask/>")
        assignment = {"assignee": assignee, "candidateGroups": groups, "candidateUsers": users}
        node.extensions += tag_of("assignmentDefinition", assignment)
        node.extensions += tag_of("taskSchedule", {"dueDate": due})
        node.extensions += tag_of("priorityDefinition", {"priority": priority})
        node.extensions += tag_of("formDefinition", {"formId": form})
        node.extensions += mapping(inputs, outputs)
        node.inner += loop_characteristics(each, many)
        return self._place(node)

    def task(self, key: str) -> Builder:
        """An undefined task."""
        return self._place(Node(key, "task"))

    def manual_task(self, key: str) -> Builder:
        """A manual task."""
        return self._place(Node(key, "manualTask"))

    def service_task(
        self,
        key: str,
        type: str,  # noqa: A002
        *,
        retries: str | None = None,
        inputs: dict[str, str] | None = None,
        outputs: dict[str, str] | None = None,
        headers: dict[str, str] | None = None,
        each: str | None = None,
        **many: str,
    ) -> Builder:
        """A service task."""
        node = Node(key, "serviceTask")
        node.extensions += tag_of("taskDefinition", {"type": type, "retries": retries})
        if headers:
            inside = "".join(f"<zeebe:header key={quoteattr(k)} value={quoteattr(v)}/>" for k, v in headers.items())
            node.extensions.append(f"<zeebe:taskHeaders>{inside}</zeebe:taskHeaders>")
        node.extensions += mapping(inputs, outputs)
        node.inner += loop_characteristics(each, many)
        return self._place(node)

    def script(self, key: str, expression: str, result: str, *, each: str | None = None, **many: str) -> Builder:
        """A script task: FEEL into a variable."""
        node = Node(key, "scriptTask", inner=loop_characteristics(each, many))
        node.extensions += tag_of("script", {"expression": expression, "resultVariable": result})
        return self._place(node)

    def decide(
        self,
        key: str,
        decision: str,
        result: str,
        *,
        binding: str | None = None,
        tag: str | None = None,
        inputs: dict[str, str] | None = None,
        outputs: dict[str, str] | None = None,
        each: str | None = None,
        **many: str,
    ) -> Builder:
        """A business rule task: a decision into a variable."""
        node = Node(key, "businessRuleTask")
        called = {"decisionId": decision, "resultVariable": result, "bindingType": binding, "versionTag": tag}
        node.extensions += tag_of("calledDecision", called)
        node.extensions += mapping(inputs, outputs)
        node.inner += loop_characteristics(each, many)
        return self._place(node)

    def send(self, key: str, *, message: str, key_: str) -> Builder:
        """An intermediate event that throws a message."""
        return self.throw(key, message=message, key_=key_)

    def send_to_each(self, key: str, *, message: str, each: str) -> Builder:
        """A send task that is repeated for each item of a list, which is the message's correlation key."""
        attributes = {"messageRef": self._message(message, "=item")}
        return self._place(Node(key, "sendTask", attributes, inner=loop_characteristics(each, {"item": "item"})))

    def receive(self, key: str, *, message: str, key_: str | None = None, starts: bool = False) -> Builder:
        """A receive task; with `starts` it begins a run."""
        attributes = {"messageRef": self._message(message, key_)} | ({"instantiate": "true"} if starts else {})
        return self._place(Node(key, "receiveTask", attributes))

    def call(
        self,
        key: str,
        called: str,
        *,
        binding: str | None = None,
        version: str | None = None,
        version_tag: str | None = None,
        inputs: dict[str, str] | None = None,
        outputs: dict[str, str] | None = None,
        propagate_all: bool = False,
        each: str | None = None,
        **many: str,
    ) -> Builder:
        """A call activity."""
        node = Node(key, "callActivity")
        called_element = {"processId": called, "propagateAllChildVariables": "true" if propagate_all else "false"}
        bound = {"bindingType": binding, "version": version, "versionTag": version_tag}
        node.extensions += tag_of("calledElement", {**called_element, **bound})
        node.extensions += mapping(inputs, outputs)
        node.inner += loop_characteristics(each, many)
        return self._place(node)

    def sub(
        self,
        key: str,
        inside: Builder,
        *,
        event: bool = False,
        transaction: bool = False,
        inputs: dict[str, str] | None = None,
        outputs: dict[str, str] | None = None,
        each: str | None = None,
        **many: str,
    ) -> Builder:
        """A sub-process with the content of another builder (made by `inner`)."""
        tag = "transaction" if transaction else "subProcess"
        node = Node(key, tag, {"triggeredByEvent": "true"} if event else {})
        node.extensions += mapping(inputs, outputs)
        node.inner += [*loop_characteristics(each, many), inside.content()]
        return self._place(node, connect=not event)

    def ad_hoc(
        self,
        key: str,
        inside: Builder,
        *,
        active: str | None = None,
        until: str | None = None,
        ordering: str | None = None,
        cancels: bool = True,
        results: tuple[str, str] | None = None,
        inputs: dict[str, str] | None = None,
        each: str | None = None,
        **many: str,
    ) -> Builder:
        """An ad-hoc sub-process with the content of another builder; `active` begins at once.

        `results` are a variable and what it takes of each choice.
        """
        node = Node(key, "adHocSubProcess", {"ordering": ordering} if ordering else {})
        if not cancels:
            node.attributes["cancelRemainingInstances"] = "false"
        collection, result = results or (None, None)
        collected = {"activeElementsCollection": active, "outputCollection": collection, "outputElement": result}
        node.extensions += [*tag_of("adHoc", collected), *mapping(inputs, None)]
        condition = f"<bpmn:completionCondition>{escape(until)}</bpmn:completionCondition>" if until else ""
        node.inner += [*loop_characteristics(each, many), inside.content(), condition]
        return self._place(node)

    def pool(self, key: str) -> Builder:
        """Begin another process of the same file, which shares its messages."""
        return Builder(key, root=self._root)

    def inner(self) -> Builder:
        """Begin the inside of a sub-process of this process."""
        return Builder("", root=self._root)

    # -- gateways ---------------------------------------------------------------------------------------------------

    def exclusive(self, key: str) -> Builder:
        """An exclusive gateway."""
        return self._place(Node(key, "exclusiveGateway"))

    def parallel(self, key: str) -> Builder:
        """A parallel gateway."""
        return self._place(Node(key, "parallelGateway"))

    def inclusive(self, key: str) -> Builder:
        """An inclusive gateway."""
        return self._place(Node(key, "inclusiveGateway"))

    def complex(self, key: str, activation: str | None = None) -> Builder:
        """A complex gateway."""
        inner = f"<bpmn:activationCondition>{escape(activation)}</bpmn:activationCondition>" if activation else ""
        return self._place(Node(key, "complexGateway", inner=[inner]))

    def event_gateway(self, key: str, *, starts: bool = False, type: str | None = None) -> Builder:  # noqa: A002
        """An event-based gateway; with `starts` it begins a run."""
        attributes = {"instantiate": "true"} if starts else {}
        return self._place(Node(key, "eventBasedGateway", attributes | ({"eventGatewayType": type} if type else {})))

    def _work(self, event: dict[str, str]) -> list[str]:
        return tag_of("taskDefinition", {"type": event.get("type")})


def bundle(*builders: Builder, name: str = "bundle.bpmn") -> dict[str, bytes]:
    """Put several processes into one file."""
    return {name: file_of(builders)}
