"""What other systems may do, and what the server's operator sees of imports.

- `service_accounts/`: the accounts and tokens of the HTTP API, their expiry, and what they may do
  (`service_accounts/policy.py`)
- `exchange/`: the planning data that other systems read, and the values and progress reports that they submit
- `import_history.py`: the list of all imports, for the operator who undoes one

Elsewhere:

- Audit, privacy, backups and monitoring concern the installation, so their rules are in `web/administration/`.
- The routes of the HTTP API are in `web/api/`, and people's accounts in `web/organization/accounts/`.
"""

PUBLIC_MODULES = ()
