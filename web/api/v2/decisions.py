"""The Camunda-compatible endpoint that evaluates deployed DMN decisions."""

from __future__ import annotations

from flask import Response

from saanphaen.engine import DecisionDefinition, TableRecord
from saanphaen.web.api.common.authentication import requires
from saanphaen.web.api.v2.aliases import from_api_id, to_api_id
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import read_body
from saanphaen.web.api.v2.keys import KeyKind, decode_key, derived_key, encode_key, random_key
from saanphaen.web.api.v2.responses import json_response, json_text
from saanphaen.web.api.v2.visibility import checked_tenant
from saanphaen.web.core.composition import reading


@blueprint.post("/decision-definitions/evaluation")
@requires("read", "start")
def evaluate_decision() -> Response:
    """Evaluate a decision. A decision that fails answers with status 200 and a `failureMessage`."""
    body = read_body("decisionDefinitionId", "decisionDefinitionKey", "variables", "tenantId")
    id_field = body.one_of("decisionDefinitionId", "decisionDefinitionKey")
    is_key = id_field == "decisionDefinitionKey"
    id_or_key = (
        decode_key(KeyKind.DECISION, body.fields[id_field])
        if is_key
        else from_api_id(body.required_text(id_field, None))
    )
    with reading() as read:
        tenant = checked_tenant(read, body.text("tenantId"))
        result = read.decisions.evaluate(id_or_key, body.variables())
    key = random_key(KeyKind.EVALUATION)
    decision = result.definition
    failures = result.outcome.failures
    tables = [
        {
            **_identity(result.deployed_with.get(table.name, decision), tenant),
            **_trace(table),
            "decisionEvaluationInstanceKey": f"{key}-{index}",
        }
        for index, table in enumerate(result.outcome.tables, 1)
    ]
    return json_response(
        {
            **_identity(decision, tenant),
            **requirements_fields(decision),
            "decisionEvaluationKey": key,
            "decisionInstanceKey": key,
            "output": json_text(None if failures else result.outcome.value),
            "evaluatedDecisions": tables,
            "failedDecisionDefinitionId": to_api_id(decision.key) if failures else None,
            "failureMessage": f"{failures[0].element_id}: {failures[0].message}" if failures else None,
        }
    )


def requirements_fields(decision: DecisionDefinition) -> dict[str, object]:
    """Return the fields that identify a decision's DMN file."""
    return {
        "decisionRequirementsId": decision.file,
        "decisionRequirementsKey": derived_key(KeyKind.DECISION_FILE, decision.deployment_id, decision.file),
    }


def _identity(decision: DecisionDefinition, tenant: str) -> dict[str, object]:
    return {
        "decisionDefinitionId": to_api_id(decision.key),
        "decisionDefinitionKey": encode_key(KeyKind.DECISION, decision.id),
        "decisionDefinitionName": decision.name,
        "decisionDefinitionVersion": decision.version,
        "tenantId": tenant,
    }


def _trace(table: TableRecord) -> dict[str, object]:
    """Describe the inputs, matched rules and output of one evaluated decision table."""
    rules = []
    for rule in table.matched:
        rule_fields = {"ruleId": rule.id or str(rule.rule), "ruleIndex": rule.rule}
        outputs = [
            {"outputId": name, "outputName": name, "outputValue": json_text(value), **rule_fields}
            for name, value in rule.outputs.items()
        ]
        rules.append({**rule_fields, "evaluatedOutputs": outputs})
    return {
        "decisionDefinitionType": "DECISION_TABLE",
        "output": json_text(table.result),
        "matchedRules": rules,
        "evaluatedInputs": [
            {"inputId": label, "inputName": label, "inputValue": json_text(value)} for label, value in table.inputs
        ],
    }
