"""What all pages share. Every module here is public.

- `config/`: the settings (`config/settings.py`) and their file, and facts about the machine
- `composition.py`: the application's engine and file store, and the transactions that views open
- `declarations/`: how an area declares its pages, and how the application is built from that
- `runtime/`: the Flask application class, logging, template compilation and the limit on heavy requests
- `http/`: cookies, security headers, CSRF, request size limits, uploads, downloads, the language choice and the log of
  IP addresses
- `permissions/`: who may open a route, see a plan or task, or approve a change
- `users/`: the signed-in user, and looking up other people
- `navigation.py`: the menu, its sections, tabs and breadcrumbs
- `pagination.py`: pages of long lists
- `inputs.py`: declared query arguments and buttons
- `record_forms/`: declared forms, and editing a record without overwriting a colleague's work
- `forms/`: the people picker, confirmation pages, and forms that send a command for approval
- `repeated_forms/`: counting a form once if it arrives twice
- `task_forms/`: drawing and validating the forms of tasks, and pasting tables into them
- `task_panels/`: the slots through which features add content to the task page
- `withdrawals/`: the page that withdraws a recorded entry
- `error_pages/`: error pages, and the messages and remedies for refusals
- `text/`: formatting dates and numbers, the labels of states, and the wording of plan checks (`text/plan_content.py`)
  and of imports (`text/imports/`)
- `display/`: people, process history, diagrams, charts, rich text and QR codes as several pages show them
- `search/`: the global search, with its spelling corrections and results page
- `help/`: the user guide, whose pages are in `help/pages/`
- `outbound/`: connections to other servers over HTTP and SMTP, with proxies and certificates
- `stored_files.py`: sending a stored file to the browser
- `encryption.py`: encrypting stored secrets
- `demo_clock.py`: the demo's adjustable clock

Elsewhere:

- Layouts and components are in `web/templates/layouts/` and `web/templates/macros/`, styles and scripts in
  `web/frontend/src/`, and Thai texts in `web/translations/`.
- Each area declares its own menu entries, as `web/plans/area.py` does.
- Sign-in and sessions are in `web/organization/accounts/`, and the accepted types of upload in
  `workflows/core/files/kinds.py`.
"""
