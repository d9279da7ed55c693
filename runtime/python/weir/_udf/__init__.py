"""Runs the Python functions that SQL calls. The design is in operators/rows/user_functions/README.md."""
