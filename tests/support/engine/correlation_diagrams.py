"""Two processes that exchange messages using standard BPMN correlation keys."""

from __future__ import annotations

from tests.support.engine.other_engine_diagrams import chain, definitions

MESSAGES = '<message id="ask" name="ask"/><message id="answer" name="answer"/>'


def retrieval(message: str, path: str, tag: str = "messagePath") -> str:
    expression = f'<correlationPropertyRetrievalExpression messageRef="{message}"><{tag}>{path}</{tag}>'
    return expression + "</correlationPropertyRetrievalExpression>"


ORDER = f'<correlationProperty id="order">{retrieval("ask", "number")}{retrieval("answer", "about.number")}</correlationProperty>'
KEY = '<correlationKey id="key" name="orders"><correlationPropertyRef>order</correlationPropertyRef></correlationKey>'


def carrying(name: str) -> str:
    """Return the XML that sends one variable with a message."""
    inputs = f'<dataInput id="{name}_in" name="{name}"/><inputSet><dataInputRefs>{name}_in</dataInputRefs></inputSet><outputSet/>'
    association = f"<sourceRef>{name}_held</sourceRef><targetRef>{name}_in</targetRef>"
    return f"<ioSpecification>{inputs}</ioSpecification><dataInputAssociation>{association}</dataInputAssociation>"


ASKING = f"""<process id="asking" isExecutable="true"><property id="number_held" name="number"/><startEvent id="s"/><endEvent id="e"/>
  <sendTask id="send" messageRef="ask">{carrying("number")}</sendTask><receiveTask id="get" messageRef="answer"/>
  {chain("s", "send", "get", "e")}</process>"""
ANSWERING = f"""<process id="answering" isExecutable="true"><property id="about_held" name="about"/><startEvent id="s2">
  <messageEventDefinition messageRef="ask"/></startEvent><userTask id="think"/><sendTask id="reply" messageRef="answer">
  {carrying("about")}</sendTask><endEvent id="e2"/>{chain("s2", "think", "reply", "e2")}</process>"""


def correlated(*processes: str, key: str = KEY, properties: str = ORDER) -> bytes:
    return definitions("", f'{MESSAGES}{properties}<collaboration id="c">{key}</collaboration>{"".join(processes)}')
