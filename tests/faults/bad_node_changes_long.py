#!/usr/bin/env python3
"""A live change avoids a node that has failed partly, or ends and names it."""

import subprocess

import hosts


class Changes(hosts.HostsTest):
    def start_job_beside_a_node_without_workers(self, slots, parallelism, bad_slots):
        self.start_nodes(1, slots=slots)
        self.start_nodes(1, "--coordinator", "false", slots=slots)
        job = self.submit_counter(parallelism=parallelism)
        self.await_progress(job)
        [bad] = self.start_nodes(1, "--coordinator", "false", slots=bad_slots)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "ro", "none", bad.data / "bundles"], check=True)
        return job

    def test_an_autoscaled_job_shrinks_past_a_bad_node(self):
        job = self.start_job_beside_a_node_without_workers(slots=2, parallelism=4, bad_slots=1)
        self.weir("autoscale", str(job), "on")
        self.hosts[2].kill()
        self.await_progress(job)
        self.assertEqual(self.hosts_of(job), [self.hosts[1]])
        self.assert_counted(job)

    def test_a_rescale_avoids_a_bad_node(self):
        job = self.start_job_beside_a_node_without_workers(slots=4, parallelism=2, bad_slots=4)
        self.weir("rescale", str(job), "4")
        self.assertEqual(self.hosts_of(job), [self.hosts[1], self.hosts[2]])
        self.assert_counted(job)

    def test_an_upgrade_that_needs_a_hung_disk_is_undone(self):
        third = self.start_nodes(3, slots=1)[2]
        job = self.submit_counter()
        self.await_progress(job)
        third.disk.hang()
        self.wait_until(lambda: "quarantine" in self.nodes().get("n3", {}), "the quarantine")
        script = self.folder / "counter.sql"
        script.write_text(script.read_text().replace("'50'", "'60'"))
        self.assertIn("'n3' is quarantined", self.weir("upgrade", str(job), "counter.sql", status=1))
        self.assert_counted(job)


if __name__ == "__main__":
    hosts.main()
