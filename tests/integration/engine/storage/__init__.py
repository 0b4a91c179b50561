"""These integration tests cover the engine's storage, transactions and audit trail."""
