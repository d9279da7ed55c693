"""Runs a job in a child process of the program, and receives its results."""
