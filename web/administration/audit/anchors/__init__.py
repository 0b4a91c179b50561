"""Creates anchors of the audit trail on a schedule, and delivers them to a folder or by email."""
