"""Pages of the stakeholder register."""
