"""These tests cover writing the chapters and projects of a plan, in a real browser."""
