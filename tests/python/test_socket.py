"""weir.Socket against servers of the test's own."""

import json
import socket
from concurrent.futures import ThreadPoolExecutor

import weir


def test_rows_go_from_one_server_to_another():
    with socket.create_server(("127.0.0.1", 0)) as source, socket.create_server(("127.0.0.1", 0)) as sink, ThreadPoolExecutor(1) as pool:
        source.settimeout(600)
        sink.settimeout(600)

        def serve():
            with source.accept()[0] as connection:
                connection.sendall(b'{"n": 1}\n{"n": 2}\n')
            with sink.accept()[0] as connection, connection.makefile() as lines:
                return [json.loads(line) for line in lines]

        received = pool.submit(serve)
        numbers = weir.source("numbers", weir.Socket(*source.getsockname(), n=int))
        weir.run(numbers.filter(weir.col.n > 1).sink("large", weir.Socket(*sink.getsockname())))
        assert received.result() == [{"n": 2}]
