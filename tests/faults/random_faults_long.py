"""Random faults and live changes. The test prints the time from each single fault to the next checkpoints of the slowest job.

WEIR_SEED      determines the sequence
WEIR_MINUTES   its length; 60 by default
WEIR_FAULTS    the single faults, separated by commas; by default all of nemesis.py
WEIR_INTERVAL  the checkpoint interval; 1s by default
"""

import itertools
import os
import time

import hosts
from fault_rounds import FaultRounds
from nemesis import FAULTS
from shared_servers import download_broker


class RandomFaults(FaultRounds):
    steps_clocks = True

    def test_all_outputs_equal_the_reference(self):
        self.start_jobs(os.environ.get("WEIR_INTERVAL", "1s"))
        end = time.monotonic() + 60 * float(os.environ.get("WEIR_MINUTES", 60))
        names = os.environ.get("WEIR_FAULTS", ",".join(FAULTS)).split(",")
        self.chance.shuffle(names)
        for name in itertools.takewhile(lambda _: time.monotonic() < end, itertools.cycle(names)):
            self.single_fault(name, self.random_victims(name), least_seconds=self.chance.uniform(0, 25))
            if self.chance.random() < 0.3:
                self.overlapping_faults()
            else:
                self.await_change(self.start_change())
        self.assert_outputs_equal_reference()


if __name__ == "__main__":
    download_broker()
    hosts.main()
