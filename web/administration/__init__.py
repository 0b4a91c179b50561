"""Running an installation: audit, privacy, backups and monitoring. These features have their rules here too.

- `audit/`: searching and verifying the audit log, a plan's audit report, and the anchors that are sent outside
- `privacy/`: the inventory of personal data, retention periods, and exporting or anonymising a person
- `backups/`: creating and verifying backups, which ones are kept (`backups/nightly_folder.py`), and moving to
  PostgreSQL
- `restores/`: restoring a backup without reviving revoked access or erased data
- `operations/`: incidents, stranded plans, the Health page, the health check and metrics
- `service_accounts/`: creating and revoking the accounts of other systems
- `access_table/`: which roles may use each page
- `setup.py`: the first page of the Setup section
- `subpages.py`: the pages that the global search offers

Elsewhere:

- An audit report flags a decision in `audit/signatures.py`. How long an appointment or somebody's access to an account
  counts as recent is in `workflows/organization/safeguards/account_status.py`.
- The commands, such as backup and doctor, are in `web/cli/`, and the settings in `web/core/config/settings.py`.
- People's accounts and the Getting started page are in `web/organization/`, and the audit log's hash chain is in
  `engine/audit/`.
"""

PUBLIC_MODULES = ()
