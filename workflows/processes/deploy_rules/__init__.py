"""The domain rules that a diagram must satisfy before deployment, in addition to the engine's rules."""
