"""usage: run_statements.py URL

Reads a JSON list of sessions, each a list of statements, and prints the result of each statement. A statement with parameters is only
described."""

import json
import re
import sys

from psycopg import pq


def result_of(connection, statement):
    if "$1" not in re.sub(r"'[^']*'", "", statement):
        result = connection.exec_(statement.encode())
    elif not (result := connection.prepare(b"", statement.encode())).error_message:
        result = connection.describe_prepared(b"")
    if result.error_message:
        return {"error": result.error_field(pq.DiagnosticField.SQLSTATE).decode(), "message": result.error_message.decode()}
    columns = range(result.nfields)
    return {
        "tag": [result.command_status.decode(), connection.transaction_status],
        "names": [result.fname(i).decode() for i in columns],
        "types": [result.ftype(i) for i in columns] + [result.param_type(i) for i in range(result.nparams)],
        "rows": [[result.get_value(row, i) for i in columns] for row in range(result.ntuples)],
    }


def run(sessions):
    connection = pq.PGconn.connect(sys.argv[1].encode())
    for statements in sessions:
        yield [result_of(connection, statement) for statement in statements]
        connection.exec_(b"ROLLBACK")
        connection.exec_(b"DISCARD ALL")


json.dump(list(run(json.load(sys.stdin))), sys.stdout, default=lambda value: value.decode(errors="backslashreplace"))
