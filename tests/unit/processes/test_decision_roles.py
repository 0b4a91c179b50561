"""Validation finds a resolution or signature that goes to a role without that authority."""

import pytest

from saanphaen.engine.validation import validate
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.validation import decision_roles


def findings(process_id, *edits):
    files = bundle(process_id)
    text = files[f"{process_id}.bpmn"].decode()
    for old, new in edits:
        text = text.replace(old, new)
    (definitions,) = validate(files | {f"{process_id}.bpmn": text.encode()}).definitions
    return {one.element_id for one in decision_roles(definitions, files)}


@pytest.mark.parametrize("process_id", PLANNING_CYCLE_PROCESSES)
def test_the_shipped_diagrams_pass(process_id):
    assert findings(process_id) == set()


@pytest.mark.parametrize("roles", ['"deputy_governor@"', '"governor@" + unit + ",deputy_governor@"', '"cluster_head@"'])
def test_signatures_belong_to_the_governor(roles):
    edits = ('Groups=\'="governor@"', f"Groups='={roles}"), ("sign_submission", "sign")

    assert findings("provincial-plan", *edits) == {"sign_unchanged", "sign"}


def test_the_signer_of_invitations_is_checked_where_the_consultation_is_called():
    assert len(findings("provincial-plan", ("source='=\"governor@", "source='=\"deputy_governor@"))) == 1


def test_a_renamed_resolution_still_belongs_to_its_body():
    assert findings("national-review", ("cabinet_resolution", "vote"), ("cabinet@TH", "nesdc@TH")) == {"vote"}
