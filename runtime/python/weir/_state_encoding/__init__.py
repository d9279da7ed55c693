"""Serializes the values of keyed state."""
