"""Plans, from the opening of a cycle to their announcement. A plan is a `Document`, and its versions are editions.

The features form five layers, highest first. Each imports only from its own layer and those below.

Process:

- `process/`: completing and withdrawing tasks, service task handlers, and joining or cancelling a cycle
- `paper_records/`: decisions, letters and wet signatures on paper, and sealed files between installations
- `search/`: what the global search finds of plans and letters

Printing:

- `documents/`: the official forms (จ.1 and จ.1-1), the plan book, official letters, reports and posters
- `seals/`: the office seal on PDFs, with its key, certificates and verification

Content:

- `content/`: chapters, projects and indicators, with their editing, checks, imports and publication
- `references/`: the national and regional goals that plans align with
- `registration/`: registering a plan that was approved before the installation existed

Cycle:

- `commands.py`: opening a cycle, rescheduling a step, attaching a file and closing a remark
- `schedule/`: planning cycles, their calendars and due dates, and who may open one
- `access/`: who may read a plan's editions and files, and the log of who read them
- `handover/`: sealing an edition when a task submits it, and which edition a page shows
- `signing/`: who may decide on or sign an edition, and the evidence of it
- `review/`: the decisions, remarks and agendas of reviewing bodies, and the national review
- `consultation/`: consultation rounds, and which offices a plan consults
- `data_requests/`: asking offices for data and files, and provinces for their input to a cluster plan
- `tracking/`: a plan's status, what it waits for, its open remarks, and who is told of a decision
- `queries/`: reading plans, cycle boards and registers for pages
- `declarations.py`: what an area that ships processes declares

Records:

- `editions/`: editions and their files, including the files that a submission requires
- `rules/`: the types of plan, the stages and usual dates of a cycle, and the contracts of the plan processes
- `models/`, `states.py`, `records.py`, `errors.py`: the tables, their codes, the rows that a page shares, and errors
- `subjects.py`: the variables of a diagram that influence a formal decision

Elsewhere:

- The steps and task forms of the plan processes are in `workflows/processes/definitions/`.
- The annual action plan, with its ranking and screening, is in `workflows/budget/action_plans/`. Citizens' opinions and
  committee meetings are in `workflows/participation/`.
- The headings that a project import recognises are in `workflows/imports/readers/kinds/projects/headings.py`.
- The national workbook of all plans' projects is built in `web/plans/projects/search_export.py`.
"""

PUBLIC_MODULES = (
    "access.edition_access",
    "access.masked_variables",
    "access.partner_masking",
    "access.read_log",
    "access.visibility",
    "commands",
    "consultation.answer_notifications",
    "consultation.consultations",
    "consultation.organization_parties",
    "consultation.parties",
    "content.annual.ranked_list",
    "content.annual.requests",
    "content.assignments.assign_parts",
    "content.checks.finding_types",
    "content.checks.findings",
    "content.editing.office_registration",
    "content.errors",
    "content.linking.issues",
    "content.linking.offices",
    "content.linking.planned_projects",
    "content.linking.source_editions",
    "content.models",
    "content.new_plan.previous_results",
    "content.objects.annual_values",
    "content.objects.codec",
    "content.objects.issue_numbers",
    "content.objects.kinds",
    "content.objects.lead_offices",
    "content.objects.name_matching",
    "content.objects.project_issues",
    "content.objects.project_names",
    "content.objects.rows",
    "content.objects.rule_facts",
    "content.objects.tree",
    "content.objects.values",
    "content.ownership.assigned_parts",
    "content.ownership.office_shares",
    "content.projects.batches",
    "content.publication.editions",
    "content.publication.rule",
    "content.queries",
    "content.storage.cache",
    "content.storage.sealing",
    "content.storage.working_copy",
    "declarations",
    "documents.annexes",
    "documents.annual_editions",
    "documents.book_jobs",
    "documents.forms",
    "documents.models",
    "documents.official_letters.context",
    "documents.official_letters.printing",
    "documents.print_data",
    "documents.rendering.fields",
    "documents.rendering.filled_forms",
    "documents.rendering.letter_kinds",
    "documents.rendering.pdf",
    "documents.rendering.style",
    "documents.rendering.turns",
    "documents.rendering.wording",
    "documents.reports.model",
    "documents.reports.printing",
    "editions.generated_minutes",
    "editions.lifecycle",
    "editions.required_files",
    "editions.submission_package",
    "editions.task_edition",
    "errors",
    "handover.newer_drafts",
    "handover.omitted_files",
    "handover.seal_on_send",
    "handover.shown_content",
    "handover.shown_edition",
    "models",
    "paper_records.errors",
    "paper_records.recording",
    "process.action_preview",
    "process.completion",
    "process.withdrawing_answers",
    "queries",
    "queries.acting_steps",
    "queries.letters",
    "queries.provenance",
    "queries.registers",
    "queries.skipped_decisions",
    "records",
    "review.agendas",
    "rules.correction_notes",
    "rules.paper_source",
    "rules.plan_types",
    "rules.steps",
    "schedule.cycles",
    "schedule.rescheduling",
    "seals.models",
    "signing.authority_evidence",
    "signing.decision_steps",
    "signing.document_evidence",
    "states",
    "tracking.plan_status",
    "tracking.skipped_reviews",
)
