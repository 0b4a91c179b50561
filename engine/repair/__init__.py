"""A running instance is put right by hand: `plan` → `service` → `apply` (in memory: `process`, `instance`)."""
