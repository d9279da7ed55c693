#!/usr/bin/env python3
"""The example service counts each acknowledged trade once, through its exceptions, rescales and kill -9."""

import re
import subprocess
import unittest

from effort import effort
from harness import printed_by
from nodes import free_port
from programs import ProgramTest


def acknowledged(service):
    return [int(number) for number in re.findall(r"acknowledged (\d+)\n", printed_by(service))]


class TradeService(ProgramTest):
    def run_service(self, port, known):
        service = self.start_program("trade_service", "--state-dir", "state", "--postgres", port, "--restart-delay", "1ms")
        self.wait_for(service, lambda: acknowledged(service), "an acknowledgement")
        self.assertGreaterEqual(acknowledged(service)[0], known + 100, "the service asked for acknowledged trades again")
        service.stdin.write(f"{self.chance.randint(2, 5)}\n".encode())
        wanted = self.chance.randint(1, 25)
        self.wait_for(service, lambda: len(acknowledged(service)) >= wanted, "more acknowledgements")
        return service

    def test_psql_sees_each_trade_once(self):
        port, known = str(free_port()), 0
        for _ in range(effort(4, 60)):
            service = self.run_service(port, known)
            self.kill(service)
            known = acknowledged(service)[-1]
        service = self.run_service(port, known)
        self.wait_for(service, lambda: "fee schedule" in printed_by(service) and len(acknowledged(service)) > 20, "a restart")
        service.stdin.write(b"7\n")  # the exception may have rolled the first rescale back
        self.wait_for(service, lambda: re.search(r"7.*: done", printed_by(service)), "a rescale")
        query = """SELECT trades, cents, COUNT(*), COUNT(DISTINCT window_start), EXTRACT(EPOCH FROM MAX(window_start))::int
            FROM minutes GROUP BY 1, 2"""
        rows = subprocess.check_output(["psql", "-XAt", "-h", "127.0.0.1", "-p", port, "-c", query], text=True, timeout=120)
        minutes = int(rows.split("|")[3])
        self.assertEqual(rows, f"30|3150|{2 * minutes}|{minutes}|{60 * (minutes - 1)}\n")
        self.assertGreaterEqual(minutes, known // 60)
        service.stdin.close()
        self.assertEqual(service.wait(120), 0, printed_by(service)[-2000:])


if __name__ == "__main__":
    unittest.main()
