"""An error in an expression opens an incident before it chooses a path, and a correction lets the instance continue."""

import random
from xml.sax.saxutils import escape

import pytest

from tests.support.engine.bpmn import process

LARGE = {"amount": 900_000, "years": 1, "risk": "low"}
RISKY = {"amount": 500, "years": 1, "risk": "high"}
NEEDS_APPROVAL = 'amount / years > 100000 or risk = "high"'


def cells(tag, texts):
    return "".join(f"<{tag}><text>{escape(text)}</text></{tag}>" for text in texts)


def table(columns, rules):
    inputs = "".join(
        f'<input><inputExpression typeRef="{kind}"><text>{text}</text></inputExpression></input>'
        for text, kind in columns.items()
    )
    rows = "".join(f"<rule>{cells('inputEntry', rule[:-1])}{cells('outputEntry', rule[-1:])}</rule>" for rule in rules)
    return f'<decisionTable hitPolicy="FIRST">{inputs}<output name="result"/>{rows}</decisionTable>'


def rules_file(logic, required=""):
    """Return a file with the decision `rules`, which can read the literal decision `yearly`."""
    yearly = f'<decision id="yearly" name="yearly">{cells("literalExpression", [required])}</decision>'
    requirement = '<informationRequirement><requiredDecision href="#yearly"/></informationRequirement>'
    return {
        "rules.dmn": (
            '<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="urn:d">'
            '<itemDefinition name="tRisk"><typeRef>string</typeRef>'
            '<allowedValues><text>"low","high"</text></allowedValues></itemDefinition>'
            f'{yearly * bool(required)}<decision id="rules" name="rules">{requirement * bool(required)}{logic}'
            "</decision></definitions>"
        ).encode()
    }


APPROVAL_RULES = [("> 100000", "-", "true"), ("-", '"high"', "true"), ("-", "-", "false")]


def approval_if(builder, condition="=needed = true"):
    gateway = builder.exclusive("gate").flow_if(condition).user_task("approve").end()
    return gateway.at("gate").otherwise().end("skipped").file()


def start():
    return process("purchase").start()


def decided(logic, required=""):
    return approval_if(start().decide("decide", "rules", "needed")) | rules_file(logic, required)


SWALLOWED = f"=if {NEEDS_APPROVAL} then true else false"
DIAGRAMS = {
    "condition": lambda: approval_if(start(), SWALLOWED),
    "filter": lambda: approval_if(start(), f"=count([1][{NEEDS_APPROVAL}]) > 0"),
    "java": lambda: approval_if(start(), "${amount / years > 100000 || risk == 'high' ? true : false}"),
    "script": lambda: approval_if(start().script("script", f"={NEEDS_APPROVAL}", "needed")),
    "two scripts": lambda: approval_if(start().script("one", SWALLOWED, "flag").script("two", "=flag", "needed")),
    "member": lambda: approval_if(start().script("script", SWALLOWED, "check.needed"), "=check.needed"),
    "collected outputs": lambda: approval_if(
        start().service_task("each", "check", each="=[1, 2]", collect="flags", result=SWALLOWED), "=any(flags)"
    ),
    "collection": lambda: (
        start().user_task("approve", each=f"=if {NEEDS_APPROVAL} then [1] else []", item="n").end().file()
    ),
    "called process": lambda: (
        start().call("call", "child", inputs={"needed": SWALLOWED}).end().file() | approval_if(process("child").start())
    ),
    "calling process": lambda: (
        approval_if(
            start().call("call", "child", inputs={name: f"={name}" for name in LARGE}, outputs={"needed": "=flag"})
        )
        | process("child").start().script("script", SWALLOWED, "flag").end().file()
    ),
    "table": lambda: decided(table({"amount / years": "number", "risk": "tRisk"}, APPROVAL_RULES)),
    "chained table": lambda: decided(table({"yearly": "Any", "risk": "tRisk"}, APPROVAL_RULES), "amount / years"),
    "literal decision": lambda: decided(cells("literalExpression", [NEEDS_APPROVAL])),
}


def run(driver, variables):
    instance = driver.start("purchase", variables)
    driver.engine.run_due()
    return instance


def damaged(choose, variables, *, has_allowed_values):
    name = choose.choice(sorted(variables))
    others = {key: value for key, value in variables.items() if key != name}
    wrong_types = [7, True, ["high", "low"]] if name == "risk" else [str(variables[name]), True, {"value": 1}]
    damages = [others, others | {name[::-1]: variables[name]}, others | {name: choose.choice(wrong_types)}]
    if name != "risk":
        damages += [others | {name: None}, variables | {"years": 0}]
    elif has_allowed_values:
        damages.append(others | {name: variables[name].title()})
    return choose.choice(damages)


@pytest.mark.parametrize("name", DIAGRAMS)
def test_no_damaged_variable_skips_an_approval_without_an_incident(driver, name):
    driver.plug(handlers={"check": lambda _job: None}).engine.deploy(DIAGRAMS[name]())
    choose = random.Random(name)
    assert driver.state(run(driver, LARGE | {"amount": 500})) == "completed"

    for _ in range(15):
        variables = damaged(choose, choose.choice([LARGE, RISKY]), has_allowed_values="table" in name)
        before = len(driver.open()) + len(driver.engine.incidents())
        instance = run(driver, variables)

        assert driver.state(instance) == "active", variables
        assert len(driver.open()) + len(driver.engine.incidents()) == before + 1, variables


@pytest.mark.parametrize("name", sorted(DIAGRAMS.keys() - {"collected outputs", "called process", "calling process"}))
def test_the_incident_names_the_variable_and_its_correction_continues_the_instance(driver, name):
    driver.engine.deploy(DIAGRAMS[name]())
    instance = run(driver, LARGE | {"years": 0})
    (incident,) = driver.engine.incidents()
    assert incident.code == ("decision_error" if "table" in name else "expression_error")
    assert "divides by `years`, which is zero. Correct the variable and retry" in incident.message

    driver.engine.set_variables(instance.id, {"years": 2})
    driver.engine.run_due()

    assert (driver.open(), driver.engine.incidents()) == (["approve"], [])


def test_a_failed_output_is_remembered_across_a_wait_until_it_is_corrected(driver):
    outputs = {"request": "={large: amount > 100, note: note}"}
    driver.engine.deploy(
        approval_if(start().user_task("ask", outputs=outputs).user_task("wait"), "=request.large = true")
    )
    valid = run(driver, {})
    driver.complete("ask", {"amount": 900}, instance=valid)
    driver.complete("wait", instance=valid)
    assert (driver.open(valid), driver.engine.incidents()) == (["approve"], [])

    instance = run(driver, {})
    driver.complete("ask", {"amount": "900"}, instance=instance)
    driver.complete("wait", instance=instance)
    driver.engine.run_due()
    (incident,) = driver.engine.incidents()
    assert "`request` comes from 'ask', where `>` has no result for `amount` (string)" in incident.message

    driver.engine.set_variables(instance.id, {"request": {"large": True}})
    driver.engine.run_due()
    assert driver.open(instance) == ["approve"]


@pytest.mark.parametrize(
    "step",
    [
        lambda: start().user_task("work", due="=deadline"),
        lambda: start().user_task("work", assignee="=deadline", groups="clerks"),
        lambda: start().user_task("work", users="=deadline", groups="clerks"),
        lambda: start().user_task("work", groups='=if deadline = "a" then "managers" else "clerks"'),
        lambda: start().catch("work", timer='=if deadline = "a" then "P1D" else "P9D"'),
        lambda: start().user_task("host").end("done").boundary("host", "work", condition='=deadline = "a"'),
        lambda: start().receive("work", message="paid", key_='=if deadline = "a" then "a" else "b"'),
        lambda: start().user_task("work", loop='=deadline = "a"', before="yes"),
        lambda: start().script("work", "=1", "one", each="=[1]", until='=deadline = "a"'),
    ],
)
def test_a_missing_variable_stops_every_kind_of_setting_but_a_null_does_not(driver, step):
    driver.deploy(step().end())
    run(driver, {"deadline": None})
    assert driver.engine.incidents() == []

    run(driver, {})

    (incident,) = driver.engine.incidents()
    assert (incident.code, incident.element_id) == ("expression_error", "work")
    assert "the variable `deadline` does not exist" in incident.message


@pytest.mark.parametrize(
    ("files", "variables"),
    [
        (decided(table({"amount / years": "number"}, [("> 5", "false"), ("null", "true")])), {"amount": 9, "years": 0}),
        (decided(table({"amount": "number"}, [("> 5", "false"), ("null", "true")])), {}),
        (decided(table({"get or else(amount, 9)": "number"}, [("> 5", "true"), ("-", "false")])), {}),
        (decided(table({"risk": "tRisk"}, [('"low"', "false"), ("-", "true")])), {"risk": None}),
        (decided(table({"amount": "Any"}, [('"none"', "false"), ("> 5", "true")])), {"amount": 9}),
        (decided(table({"amount": "Any"}, [("> 5", "false"), ('"none"', "true")])), {"amount": "none"}),
        (decided(table({"exempt": "boolean"}, [("true", "false"), ("-", "true")])), {"exempt": None}),
        (decided(table({"amount": "number", "risk": "tRisk"}, APPROVAL_RULES)), {"amount": 900_000}),
        (decided(cells("literalExpression", ["years = 0 or yearly > 5"]), "amount / years"), {"amount": 9, "years": 0}),
        (approval_if(start().script("script", "=amount / 0", "yearly"), "=yearly = null"), {"amount": 9}),
        (approval_if(start(), '=if risk = "low" then false else risk = null'), {}),
        (approval_if(start(), '=if order.risk = "low" then false else order.risk = null'), {}),
        (approval_if(start().script("script", "=amount / 0", "unused"), "=amount > 5"), {"amount": 9}),
        (
            start()
            .exclusive("gate")
            .flow_if('=risk = "low"')
            .end("skipped")
            .at("gate")
            .flow_if("=risk = null")
            .user_task("approve")
            .end()
            .file(),
            {},
        ),
    ],
)
def test_a_diagram_that_provides_for_an_error_or_does_not_depend_on_it_keeps_working(driver, files, variables):
    driver.engine.deploy(files)

    run(driver, variables)

    assert (driver.open(), driver.engine.incidents()) == (["approve"], [])


@pytest.mark.parametrize(
    "files",
    [
        start().user_task("work", due="=amount").end().file(),
        start().catch("work", timer="=amount").end().file(),
        decided(table({"amount": "Any"}, [('"none"', "false"), ("> 5", "true"), ("-", "false")])),
    ],
)
def test_the_incident_of_an_unusable_text_names_its_variable(driver, files):
    driver.engine.deploy(files)

    run(driver, {"amount": "900 baht"})

    (incident,) = driver.engine.incidents()
    assert "`amount`" in incident.message


def test_a_test_for_null_excuses_no_other_value_of_the_same_name(driver):
    gateway = start().exclusive("gate").flow_if('=risk = "high"').user_task("approve").end()
    driver.deploy(gateway.at("gate").flow_if("=order.risk != null").end("skipped"))

    run(driver, {"order": {"risk": "high"}})

    (incident,) = driver.engine.incidents()
    assert "the variable `risk` does not exist" in incident.message


def test_a_plain_catch_event_waits_for_a_missing_variable_but_not_for_one_of_the_wrong_type(driver):
    driver.deploy(start().catch("paid", condition="=amount > 5").end())
    instance = run(driver, {})
    assert driver.engine.incidents() == []

    driver.engine.set_variables(instance.id, {"amount": "9"})
    driver.engine.run_due()
    assert [incident.element_id for incident in driver.engine.incidents()] == ["paid"]

    driver.engine.set_variables(instance.id, {"amount": 9})
    driver.engine.run_due()
    assert driver.state(instance) == "completed"
