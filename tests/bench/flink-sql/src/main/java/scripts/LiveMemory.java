package scripts;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryType;

/**
 * The memory that this process cannot do without, whatever the size of its heap: the objects that
 * outlive a full collection. Collects again and again from when it is made, just after a collection,
 * until it is stopped. A peak between two collections is missed.
 */
final class LiveMemory {
  private static final long LEAST_PAUSE_MS = 1000;
  private static final int PAUSE_PER_COLLECTION = 3; // a large heap takes a quarter of the time

  private final MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
  private final long heapBefore = liveHeap();
  private final long otherBefore = memory.getNonHeapMemoryUsage().getUsed(); // classes and code
  private final Thread collector = new Thread(this::collect);
  private long mostHeap = heapBefore;
  private long collectingMs;

  LiveMemory() {
    collector.start();
  }

  /** Returns the figures, as NAME=VALUE. */
  String stop() throws InterruptedException {
    collector.interrupt();
    collector.join();
    return String.format(
        "collecting_s=%.3f before_mb=%d growth_mb=%d",
        collectingMs / 1e3, (heapBefore + otherBefore) >> 20, (mostHeap - heapBefore) >> 20);
  }

  private void collect() {
    try {
      for (long lastMs = 0; ; collectingMs += lastMs) {
        Thread.sleep(Math.max(LEAST_PAUSE_MS, PAUSE_PER_COLLECTION * lastMs));
        long began = System.nanoTime();
        System.gc();
        mostHeap = Math.max(mostHeap, liveHeap());
        lastMs = (System.nanoTime() - began) / 1_000_000;
      }
    } catch (InterruptedException stopped) {
      // the script has ended
    }
  }

  /** As the last collection left it, without what was made since. */
  private static long liveHeap() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
