"""The routes of the HTTP APIs."""

from tests.web.core.record_forms.routes import ADDS, CHANGES_STATE, READS, NoOverwrite

_SUBMITS = NoOverwrite("It adds a submission, which changes nothing until a planner confirms it.")
_SENDS = NoOverwrite("It delivers an event to the processes that wait for it, whose diagrams decide what follows.")

ROUTES = {
    "oauth.token": NoOverwrite("It issues a token for the caller's own credentials."),
    "v1.submit_values": _SUBMITS,
    "v1.submit_progress": _SUBMITS,
    "v1.withdraw_submission": CHANGES_STATE,
    "v2.evaluate_decision": READS,
    "v2.deploy": NoOverwrite("It adds versions of definitions, and the earlier versions stay."),
    "v2.search_definitions": READS,
    "v2.search_elements": READS,
    "v2.search_incidents": READS,
    "v2.resolve_incident": CHANGES_STATE,
    "v2.start_instance": ADDS,
    "v2.search_instances": READS,
    "v2.cancel_instance": CHANGES_STATE,
    "v2.activate_jobs": CHANGES_STATE,
    "v2.complete_job": CHANGES_STATE,
    "v2.fail_job": CHANGES_STATE,
    "v2.throw_job_error": CHANGES_STATE,
    "v2.update_job": NoOverwrite("It sets the retries or the lease of a job, which belong to its worker."),
    "v2.publish_message": _SENDS,
    "v2.correlate_message": _SENDS,
    "v2.broadcast_signal": _SENDS,
    "v2.not_implemented": READS,
    "v2.search_tasks": READS,
    "v2.assign_task": NoOverwrite("A caller that must not replace an assignee sends `allowOverride` as false."),
    "v2.complete_task": CHANGES_STATE,
    "v2.search_variables": READS,
    "v2.set_variables": NoOverwrite(
        "A program sets only the variables that it names. The protocol has no version, so the last write counts."
    ),
}
