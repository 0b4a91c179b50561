"""Units, offices, people and positions, and what each person may do.

- `roles.py`: the roles, such as governor or planner, with their names, levels and superiors
- `authority.py`: who may claim, complete or reassign a task, and who may start, cancel, repair or deploy a process
- `permissions.py`: the base of every feature's permissions
- `assignees.py`: which positions do the tasks of a diagram
- `form_fields.py`: the fields of a task's form, and which of them asks for the outcome
- `supervision.py`: who supervises a task, or may give it more time
- `bodies.py`: the committees and national bodies that decide on plans, and their outcomes
- `units.py`, `structure/`: provinces, clusters and offices, and which of them an installation serves
- `models.py`: the tables of units, positions, people and appointments
- `positions/`: who holds a position, acting orders, who may act for whom, titles and signature blocks
- `staffing/`: the commands that appoint, transfer and dismiss people, and who may give them
- `staff_import/`: comparing an uploaded staff list with the register, and applying it
- `delegation/`: absences, and passing on tasks when somebody is away or leaves
- `directory/`, `people_search.py`, `search_index.py`: finding people, offices, position holders and vacancies
- `approvals/`: two-person approval, in which one person requests a command and another confirms it
- `safeguards/`: which actions need a second person, keeping one administrator, who may not sign, and how long access
  to another person's account counts as recent (`safeguards/account_status.py`)
- `custom_cases.py`, `requests/`: starting and withdrawing a case of an office's own process, and who may read it
- `instance_trees.py`: locking and cancelling a process instance with those that it called
- `translations/`: the English names of steps, form fields, places and holidays
- `declarations.py`: how an area declares its handlers, listeners, commands and scheduled jobs
- `errors.py`: the errors of this area

Elsewhere:

- Passwords, sign-in and sessions are in `web/organization/accounts/`.
- Who may see a plan is in `workflows/plans/access/`, and each other feature has its own permissions.
- The reader of staff lists is `workflows/imports/readers/kinds/staff/`, and the list of provinces is in
  `workflows/core/places/`.
"""

PUBLIC_MODULES = (
    "approvals.authors",
    "approvals.changes",
    "approvals.commands",
    "approvals.differences",
    "approvals.lifecycle",
    "approvals.models",
    "approvals.notices",
    "approvals.queries",
    "approvals.requests",
    "approvals.undo",
    "assignees",
    "authority",
    "bodies",
    "custom_cases",
    "declarations",
    "delegation.absences",
    "delegation.coverage_gaps",
    "delegation.moved_tasks",
    "directory.position_holders",
    "directory.search_scope",
    "directory.vacancies",
    "form_fields",
    "instance_trees",
    "models",
    "people_search",
    "permissions",
    "positions.acting_orders",
    "positions.capacities",
    "positions.corrections",
    "positions.role_names",
    "positions.signature_blocks",
    "positions.term_history",
    "positions.titles",
    "requests.exclusions",
    "requests.readers",
    "roles",
    "safeguards.barred_signers",
    "safeguards.excluded_people",
    "safeguards.last_administrator",
    "safeguards.two_person_rule",
    "staffing.added_roles",
    "staffing.notices",
    "structure.installation_scope",
    "structure.office_listener",
    "structure.office_names",
    "structure.offices",
    "structure.similar_offices",
    "structure.undone_imports",
    "supervision",
    "translations.catalogue",
    "translations.custom",
    "translations.sources",
    "units",
)
