package org.raftactors.examples.embedding;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/**
 * Samples the size of a node's directory, remembers its peak, and prints what it sees. All sizes
 * are printed as multiples of the node's data. One thread uses it.
 */
final class DiskWatch {
  private static final double GIB = 1L << 30;

  /** A run leaves 4 GiB free. The fifth is for what the node writes until it has stopped. */
  private static final long LEAST_FREE_BYTES = 5L << 30;

  /** A node is at rest when the size of its directory has not changed for this long. */
  private static final Duration QUIET = Duration.ofSeconds(3);

  private static final int PROGRESS_LINES_PER_PASS = 8;

  private record Sample(long log, long snapshots, long rows) {
    long total() {
      return log + snapshots + rows;
    }
  }

  private final File directory;
  private final long dataBytes;
  private final long began = System.nanoTime();
  private long changed = began;
  private long progressLines;
  private Sample last = new Sample(0, 0, 0);
  private Sample peak = last;

  DiskWatch(Path directory, long dataBytes) {
    this.directory = directory.toFile();
    this.dataBytes = dataBytes;
  }

  /**
   * Takes a sample.
   *
   * @param acknowledgedBytes the size of all commands that the node has acknowledged so far
   * @throws AssertionError if the file system is about to run short of space
   */
  void sample(long acknowledgedBytes) {
    long snapshots = size(new File(directory, "snapshots"));
    long rows = size(new File(directory, "state"));
    Sample now = new Sample(sizeOfFiles(directory), snapshots, rows);
    if (now.total() != last.total()) {
      changed = System.nanoTime();
    }
    last = now;
    if (now.total() > peak.total()) {
      peak = now;
    }
    long due = acknowledgedBytes * PROGRESS_LINES_PER_PASS / dataBytes;
    if (due > progressLines) {
      progressLines = due;
      print(
          "Wrote %.2f times the data. Now %s, peak %.2f. %s",
          times(acknowledgedBytes), describe(now), peakFactor(), effort());
    }
    long free = directory.getUsableSpace();
    if (free < LEAST_FREE_BYTES) {
      throw new AssertionError(
          format(
              "Stopped after writing %.2f times the data, because the file system of %s has only"
                  + " %.1f GiB free, and 4 GiB must stay free. The peak so far is %s. Lower"
                  + " disk.mebibytes, or choose another disk with java.io.tmpdir.",
              times(acknowledgedBytes), directory, free / GIB, describe(peak)));
    }
  }

  boolean isAtRest() {
    return System.nanoTime() - changed >= QUIET.toNanos();
  }

  double peakFactor() {
    return times(peak.total());
  }

  /** The size of the rows in the last sample, as a multiple of the data. */
  double rowsFactor() {
    return times(last.rows());
  }

  void printResult() {
    print("Peak: %.1f GiB, which is %s.", peak.total() / GIB, describe(peak));
    print("At rest: %.1f GiB, which is %s.", last.total() / GIB, describe(last));
    print("%s", effort());
  }

  private String describe(Sample sample) {
    return format(
        "%.2f times the data (log %.2f, snapshots %.2f, rows %.2f)",
        times(sample.total()),
        times(sample.log()),
        times(sample.snapshots()),
        times(sample.rows()));
  }

  private String effort() {
    return format(
        "Took %d s and %s s of processor time, and wrote %s GiB to the disk.",
        Duration.ofNanos(System.nanoTime() - began).toSeconds(),
        ProcessHandle.current()
            .info()
            .totalCpuDuration()
            .map(time -> String.valueOf(time.toSeconds()))
            .orElse("?"),
        gibibytesWritten());
  }

  /** Only Linux tells how much a process has written. */
  private static String gibibytesWritten() {
    try {
      return Files.readAllLines(Path.of("/proc/self/io")).stream()
          .filter(line -> line.startsWith("write_bytes:"))
          .map(line -> format("%.1f", Long.parseLong(line.replaceAll("\\D", "")) / GIB))
          .findFirst()
          .orElse("?");
    } catch (IOException e) {
      return "?";
    }
  }

  private double times(long bytes) {
    return (double) bytes / dataBytes;
  }

  /** A file that is deleted meanwhile counts as empty. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(DiskWatch::size).sum();
  }

  private static long sizeOfFiles(File directory) {
    File[] files = directory.listFiles(File::isFile);
    return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  private static void print(String format, Object... values) {
    System.out.println(format(format, values));
  }
}
