"""Release tools: licence checks, vulnerability audits, the bill of materials, translations and reference tables."""
