"""What the domain asks of a diagram before it is deployed, on top of the engine's own rules."""
