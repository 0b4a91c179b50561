"""Lists the roles that may open the overviews of budgets and spending."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.permissions.access_terms import CLUSTER, NATION, PROVINCE, REGION
from saanphaen.workflows.organization.permissions import OWNER_ROLES

READERS: Final = PROVINCE | CLUSTER | REGION | NATION
"""A unit's staff and the levels above it, who read its whole ledger."""
READER_ROLES: Final = READERS | set(OWNER_ROLES.values())
"""Those readers, and the offices that read only their own projects."""
