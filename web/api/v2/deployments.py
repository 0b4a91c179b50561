"""The Camunda-compatible endpoint that deploys diagrams, decisions and forms."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PureWindowsPath
from typing import Final

from flask import Response, request

from saanphaen.engine import DecisionDefinition, Deployment, ProcessDefinition, UnitOfWork
from saanphaen.web.api.common.authentication import requires, transact_as_caller
from saanphaen.web.api.v2.aliases import to_api_id
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import MAX_NAME, JsonBody, invalid
from saanphaen.web.api.v2.decisions import requirements_fields
from saanphaen.web.api.v2.keys import KeyKind, derived_key, encode_key
from saanphaen.web.api.v2.responses import json_response
from saanphaen.web.api.v2.search import definition_fields
from saanphaen.web.api.v2.visibility import checked_tenant
from saanphaen.web.core.composition import composition

_MAX_FILES: Final = 100
_UNUSED: Final = "No executable process uses {}. Send each form together with its diagram."
# Each entry of the response has all of these fields, and only one of them is not null.
_SLOTS: Final = ("processDefinition", "decisionDefinition", "decisionRequirements", "form", "resource")


@blueprint.post("/deployments")
@requires("deploy")
def deploy() -> Response:
    """Deploy the files of a multipart request. All units share the definitions."""
    files = _uploaded_files()
    options = JsonBody(request.form.to_dict(), ("tenantId",))
    if all(name.lower().endswith(".form") for name in files):
        raise invalid(_UNUSED.format(", ".join(files)))

    def deploy_files(uow: UnitOfWork) -> dict[str, object]:
        tenant = checked_tenant(uow, options.text("tenantId"))
        deployment = uow.deployments.deploy(files)
        entries = [*_processes(uow, deployment), *_decisions(deployment)]
        stored = {fields.get("resourceName") for _, fields in entries}
        if unused := [name for name in files if not entries or (name.lower().endswith(".form") and name not in stored)]:
            raise invalid(_UNUSED.format(", ".join(unused)))
        return {
            "deploymentKey": encode_key(KeyKind.DEPLOYMENT, deployment.id),
            "tenantId": tenant,
            "deployments": [
                {**dict.fromkeys(_SLOTS), slot: {**fields, "tenantId": tenant}} for slot, fields in entries
            ],
            "warnings": list(_warnings(deployment)),
        }

    return json_response(transact_as_caller(deploy_files))


def _uploaded_files() -> dict[str, bytes]:
    uploads = request.files.getlist("resources")
    if set(request.files) != {"resources"} or len(uploads) > _MAX_FILES:
        raise invalid(f"Send 1 to {_MAX_FILES} files as multipart/form-data, each in a part named `resources`.")
    files: dict[str, bytes] = {}
    for upload in uploads:
        name = PureWindowsPath(upload.filename or "").name
        if not name or len(name) > MAX_NAME or "\0" in name or name in files:
            raise invalid(f"Each resource needs its own file name of at most {MAX_NAME} characters.")
        files[name] = upload.read()
        composition().files.scan(files[name])
    return files


def _processes(uow: UnitOfWork, deployment: Deployment) -> Iterator[tuple[str, dict[str, object]]]:
    for definition in deployment.definitions:
        yield "processDefinition", {**definition_fields(definition), "resourceName": definition.file}
        for name, file in uow.deployments.bundle(definition.id).files.items():
            if file.form_id:
                form = {"formId": file.form_id, "formKey": derived_key(KeyKind.FORM, definition.id, file.form_id)}
                yield "form", {**form, "version": definition.version, "resourceName": name}


def _decisions(deployment: Deployment) -> Iterator[tuple[str, dict[str, object]]]:
    files: dict[str, dict[str, object]] = {}
    for decision in deployment.decisions:
        shared = {**requirements_fields(decision), "version": decision.version}
        identity = {
            "decisionDefinitionId": to_api_id(decision.key),
            "decisionDefinitionKey": encode_key(KeyKind.DECISION, decision.id),
        }
        yield "decisionDefinition", {**shared, **identity, "name": decision.name}
        files.setdefault(
            decision.file, {**shared, "decisionRequirementsName": decision.file, "resourceName": decision.file}
        )
    for fields in files.values():
        yield "decisionRequirements", fields


def _warnings(deployment: Deployment) -> Iterator[dict[str, object]]:
    for problem in deployment.warnings:
        detail = f"{problem.message} {problem.remedy}"
        yield {"code": problem.rule, "resourceName": problem.file, "elementId": problem.element_id, "detail": detail}
    deployed: list[ProcessDefinition | DecisionDefinition] = [*deployment.definitions, *deployment.decisions]
    for definition in deployed:
        if (alias := to_api_id(definition.key)) != definition.key:
            detail = (
                f"The SDKs reject the ID {definition.key}, so the API calls it {alias}. Use an ASCII ID to avoid this."
            )
            yield {"code": "id_aliased", "resourceName": definition.file, "elementId": definition.key, "detail": detail}
