package org.raftactors.inspect;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.UnreadableDataException;

/**
 * One check of a replica: each snapshot is whole, each entry is there, a snapshot joins the log,
 * and the entries between two snapshots lead from the digest of the one to that of the other.
 */
final class ReplicaCheck {

  private static final Pattern INDEX_IN_NAME = Pattern.compile("0([0-9]{18})-[0-9]+");

  private final ReplicaData replica;
  private final ReadOnlySnapshots files;
  private final List<Finding> findings = new ArrayList<>();
  private final Map<Long, SnapshotInfo> joining = new HashMap<>();
  private AppliedDigest digest;

  ReplicaCheck(ReplicaData replica, ReadOnlySnapshots files) {
    this.replica = replica;
    this.files = files;
    this.digest = replica.base().index() == 0 ? AppliedDigest.empty() : AppliedDigest.unknown();
  }

  List<Finding> run() throws IOException {
    checkSnapshots();
    long base = replica.base().index();
    if (base > 0 && joining.isEmpty()) {
      findings.add(
          Finding.damage(
                  files.directory(),
                  "the log begins after this index, and no undamaged snapshot here joins it")
              .at(base));
    }
    compareAt(base);
    try {
      replica.entries(
          base + 1,
          replica.last().index(),
          entry -> {
            digest.add(entry);
            compareAt(entry.index());
          });
    } catch (UnreadableDataException e) {
      findings.add(e.damageOrThrow());
    }
    replica.damage().ifPresent(findings::add);
    return findings.stream().map(each -> each.in(replica.partition())).toList();
  }

  private void checkSnapshots() throws IOException {
    for (SnapshotInfo each : replica.snapshots()) {
      if (files.isIntact(each)) {
        place(each);
      }
    }
    for (UnusableSnapshotException each : files.list().damaged()) {
      Finding found = Finding.damage(files.file(each.name()), String.valueOf(each.getMessage()));
      Matcher name = INDEX_IN_NAME.matcher(each.name());
      findings.add(name.matches() ? found.at(Long.parseLong(name.group(1))) : found);
    }
  }

  private void place(SnapshotInfo snapshot) {
    long index = snapshot.position().index();
    Path file = files.file(snapshot.name());
    if (replica.joinsLog(snapshot)) {
      joining.put(index, snapshot);
    } else if (index >= replica.base().index() && index <= replica.commitIndex()) {
      findings.add(
          Finding.damage(file, "the committed entry of the log has another term than this snapshot")
              .at(index));
    } else if (index > replica.commitIndex() && replica.damage().isEmpty()) {
      findings.add(
          Finding.remark(
                  file,
                  "it is ahead of the log, as an interrupted installation leaves it, and is not"
                      + " used")
              .at(index));
    }
  }

  private void compareAt(long index) {
    SnapshotInfo snapshot = joining.get(index);
    if (snapshot == null || snapshot.header().digest().isEmpty()) {
      return;
    }
    if (digest.value().isPresent() && !digest.value().equals(snapshot.header().digest())) {
      findings.add(
          Finding.damage(
                  files.file(snapshot.name()), "it was made of other entries than those in the log")
              .at(index));
    }
    digest = AppliedDigest.of(snapshot.header().digest());
  }
}
