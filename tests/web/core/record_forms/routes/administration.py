"""The routes of audit, privacy, operations, first steps and service accounts."""

from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, READS, NoOverwrite, OwnVersion

ROUTES = {
    "audit.search": READS,
    "privacy.find": READS,
    "operations.search_approval_requests": READS,
    "audit.check": ADDS,
    "audit.export": ADDS,
    "privacy.my_file": ADDS,
    "privacy.file": ADDS,
    "privacy.take_out": NoOverwrite("It erases a person's data on request, and refuses somebody who holds a position."),
    "operations.retry": CHANGES_STATE,
    "operations.resolve": CHANGES_STATE,
    "operations.repair": OwnVersion("seen", "test_a_repair_does_not_replace_a_value_that_a_colleague_corrected"),
    "operations.answer_approval_request": NoOverwrite(
        "It applies a request only while the values that it replaces are those that it shows."
    ),
    "operations.give": NoOverwrite("It assigns a task only while that task reaches nobody."),
    "service_accounts.add": ADDS,
    "service_accounts.token": CHANGES_STATE,
    "service_accounts.revoke": NoOverwrite("It ends an account, and replaces no value that anybody typed."),
}
