"""Accounts, and the pages for staff, substitutes and two-person approvals.

- `accounts/`: sign-in, OpenID Connect and forgotten passwords (`accounts/authentication/`), password rules, lockout,
  sessions and two-factor authentication (`accounts/credentials/`), and invitations (`accounts/invites/`)
- `staffing/`: offices, staff members, appointments, acting orders, absences and the staff import
- `substitutes/`: the table of who may act for whom
- `approvals/`: the pages on which a second person confirms a command
- `first_steps/`: the Getting started page of a new installation
- `withdrawable.py`: withdrawing an appointment or its end
- `search.py`, `subpages.py`: the people, offices and pages that the global search offers

Elsewhere:

- The page of roles is `web/processes/roles.py`, and the table of access rights is in
  `web/administration/access_table/`.
- The wording of invitation and password emails is in `web/notifications/messages/account_emails.py`.
"""

PUBLIC_MODULES = (
    "accounts.invites.link_emails",
    "accounts.models",
    "accounts.unattended_tasks",
    "approvals.descriptions",
    "approvals.forms",
    "approvals.refusals",
)
