"""The engine's services, one module per subject. Each runs inside a unit of work and never commits."""
