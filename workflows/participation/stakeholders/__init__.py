"""Rules and data of the stakeholder register."""
