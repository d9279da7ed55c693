"""Converts between the engine's columns and NumPy, Arrow and Python values."""
