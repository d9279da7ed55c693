"""Inspects, copies and calls a user's functions and iterators."""
