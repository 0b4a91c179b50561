"""These tests cover the office seal, its key and the register of certificates."""
