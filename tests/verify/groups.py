"""A broker whose consumer groups a test can set and list."""

import struct

from servers import Broker


class GroupBroker(Broker):
    def commit(self, group, topic, *offsets):
        """Sends the request OffsetCommit for the first partitions. Returns whether the broker has accepted it."""
        self.request(10, 0, group)  # FindCoordinator creates the topic of the offsets
        partitions = b"".join(struct.pack(">iqh", number, offset, 0) for number, offset in enumerate(offsets))
        head = [group, struct.pack(">i", -1), "", struct.pack(">qi", -1, 1), topic, struct.pack(">i", len(offsets))]
        return self.request(8, 2, *head, partitions).endswith(b"\0\0")

    def contents(self):
        """The groups, the topics, and the end offsets of all partitions, including those in which commits are stored."""
        topics = sorted(
            (words[1].strip('"'), int(words[3]))
            for words in map(str.split, self.kcat("-L").decode().splitlines())
            if words[:1] == ["topic"]
        )
        ends = self.kcat("-Q", *(f"-t{topic}:{number}:-1" for topic, count in topics for number in range(count)))
        return self.request(16, 0), topics, sorted(ends.splitlines())
