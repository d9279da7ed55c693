#!/usr/bin/env python3
"""Runs store_contract.cpp against every store, through latency, throttling, resets and outages."""

import base64
import subprocess
import threading
import unittest
from pathlib import Path

from cloud_stores import S3, Azurite, DataLake, Gcs
from distant_stores import DistantStoreTest
from harness import WEIR

OUTAGE_SECONDS = 4  # longer than a store repeats a request that gets no answer


class Contract:
    def interrupt_after(self, requests):
        """Schedules two outages: status 503, and later no answer at all."""

        def cut_off(seconds, **fault):
            usual = {name: getattr(self.proxy, name) for name in fault}
            vars(self.proxy).update(fault)
            timer = threading.Timer(seconds, vars(self.proxy).update, [usual])
            timer.start()
            self.addCleanup(timer.cancel)

        outages = [(2 * requests, {"resets": 1}), (requests, {"is_down": True})]
        lock = threading.Lock()

        def rule(_request):
            with lock:
                if outages and len(self.proxy.requests) >= outages[-1][0]:
                    cut_off(OUTAGE_SECONDS, **outages.pop()[1])

        self.proxy.rule = rule
        return outages

    def run_contract(self, options):
        store = "\n".join([self.place, *(f"{key}={value}" for key, value in options.items())])
        command = [Path(WEIR).with_name("stores"), "--source-file=*/store_contract.cpp"]
        environment = {**self.environment, "WEIR_TEST_STORE": store}
        done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, timeout=300)
        self.assertEqual(done.returncode, 0, done.stdout.decode(errors="replace"))
        self.assertTrue(self.proxy.requests)  # doctest also succeeds if its filter selects no case

    def test_the_contract_holds_through_faults(self):
        outages = self.interrupt_after(100)
        self.run_contract(self.access)
        self.assertEqual(outages, [])
        self.assertLessEqual({"outage", "throttled", "reset before", "reset after"}, {request.fault for request in self.proxy.requests})

    def run_contract_with_key(self, option):
        self.proxy.latency = self.proxy.throttles = self.proxy.resets = 0
        self.run_contract(self.access | {option: base64.b64encode(bytes(range(32))).decode()})


class InS3(Contract, DistantStoreTest):
    server = S3


class InGcs(Contract, DistantStoreTest):
    server = Gcs

    def test_the_contract_holds_with_a_customers_key(self):
        self.run_contract_with_key("gcs.encryption-key")
        uploads = [request for request in self.proxy.requests if request.method == "POST"]
        self.assertEqual({request.headers["x-goog-encryption-algorithm"] for request in uploads}, {"AES256"})


class InAzure(Contract, DistantStoreTest):
    server = Azurite

    def test_the_contract_holds_with_a_customers_key(self):
        """Azurite can only ignore the key, so the test looks for it in the requests that need one."""
        self.proxy.target_port = Azurite("--loose").port
        self.run_contract_with_key("azure.encryption-key")
        for request in self.proxy.requests:
            is_metadata = request.method == "GET" and "comp" in request.query or "x-ms-meta-hdi_isfolder" in request.headers
            self.assertEqual("x-ms-encryption-key-sha256" in request.headers, request.method != "DELETE" and not is_metadata, request)


class InDataLake(Contract, DistantStoreTest):
    server = DataLake


if __name__ == "__main__":
    unittest.main()
