"""The shipped BPMN processes, and the rules for editing, deploying, running and repairing any process.

- `definitions/`: the shipped diagrams, task forms and decision tables, and the building blocks of the editor
- `shipped/`: deploying the shipped processes without replacing an office's own versions
- `deploy_rules/`: what a diagram must satisfy to be deployed, such as the steps that the law requires
- `contracts.py`, `bindings/`: the actions that a feature offers to its diagram, and the code that runs for them
- `decision_tables/`: the DMN tables that the application itself evaluates
- `drafts/`: comments on a draft diagram, who has it open, and who may approve it
- `step_edits/`: inserting, changing and removing a step of a draft
- `step_conditions.py`, `conditional_steps.py`: the conditions that the step dialog writes
- `lane_roles.py`: which role a lane names
- `calendar_steps.py`, `cycle_dates.py`: due dates that refer to a cycle's calendar
- `lateness.py`: what a diagram does if a task is late
- `decision_tasks.py`, `stances.py`: the tasks in which a body decides, and what an outcome means
- `rounds.py`, `parallel_blocks.py`: the rounds of a step, and the parallel steps that repeat when work is returned
- `optional_variables.py`: the variables that a valid case may lack
- `stages/`, `whole_process/`: dividing a diagram into stages, and laying it out on one screen
- `tasks/`, `claiming.py`: claiming, releasing and reassigning a task, its draft, its answers and its approvers
- `final_steps.py`: why a completed task cannot be withdrawn
- `requests/`: the state, result and list of the requests that a person has started
- `repairs/`: repairs of running cases, with two-person approval

Elsewhere:

- Who may start, cancel or repair a process is in `workflows/organization/authority.py`.
- Completing a task is in `workflows/plans/process/completion.py`, and cancelling a plan in
  `workflows/plans/process/cancellation.py`.
- Test runs of a draft are in `workflows/simulation/test_runs/`. BPMN itself, FEEL and the migration of running
  instances are in `engine/`.
"""

PUBLIC_MODULES = (
    "bindings.binding",
    "bindings.waiting",
    "calendar_steps",
    "claiming",
    "contracts",
    "cycle_dates",
    "decision_tables.contracts",
    "decision_tables.evaluation",
    "decision_tasks",
    "definitions",
    "final_steps",
    "repairs",
    "repairs.bypassed_steps",
    "repairs.task_reassignment",
    "stages.marks",
    "tasks.answers",
    "tasks.approvals",
    "tasks.approvers",
    "tasks.drafts",
)
