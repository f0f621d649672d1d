package org.raftactors.cluster.nodesim.clients;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.Committed;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.mail.Mailroom;
import org.raftactors.cluster.nodesim.money.Bank;

/**
 * Keeps a copy of all keys up to date with the library's runner. Each command must give the copy
 * the value that it gave the state machines, so a command that is skipped, doubled or out of order
 * fails the run.
 */
final class ProjectedCopy extends MovingProjection
    implements RaftProjection.Rebuild<Map<String, String>, String> {

  private final Map<String, String> commandsByIds = new HashMap<>();

  ProjectedCopy(Calls calls) {
    super(calls, "projection");
  }

  /** Demands that the copy catches up. The cluster must have healed, and writes must have ended. */
  void finish() {
    finish(this::hasCaughtUp);
  }

  private boolean hasCaughtUp() {
    return Clients.KEYS.stream()
        .allMatch(key -> values.getOrDefault(key, "").equals(calls.chronicle.value(key)));
  }

  @Override
  RaftProjection<?, ?, ?, ?> projection(NodeProcess at) {
    return RaftProjection.of("copy", at.client(), this, this::handle).withRebuild(Ledger.ALL, this);
  }

  private void handle(Map<String, String> copy, List<Committed<String>> entries) {
    for (Committed<String> entry : entries) {
      judgeIds(entry);
      for (String command : entry.commands()) {
        calls.world.count("projected command");
        if (Bank.has(command)) {
          calls.chronicle.money().streamed(entry.token().index(), command);
          continue;
        } else if (Mailroom.has(command)) {
          continue;
        }
        String[] words = command.split(" ", 2);
        String value = Ledger.append(copy.getOrDefault(words[0], ""), words[1]);
        copy.put(words[0], value);
        String result = calls.chronicle.resultOf(words[1]);
        if (!value.equals(result)) {
          calls.world.fail(
              "exactly once",
              "%s makes [%s] of %s, which gave [%s]".formatted(this, value, command, result));
        }
      }
    }
  }

  private void judgeIds(Committed<String> entry) {
    for (int place = 0; place < entry.commands().size(); place++) {
      String command = entry.commands().get(place);
      String earlier = commandsByIds.putIfAbsent(entry.idOf(place), command);
      if (earlier != null && !earlier.equals(command)) {
        calls.world.fail(
            "exactly once", "%s gets one id for %s and %s".formatted(this, earlier, command));
      }
    }
  }

  @Override
  public void clear(Map<String, String> copy) {
    calls.world.count(offset.isEmpty() ? "projection begun" : "projection rebuilt");
    copy.clear();
  }

  @Override
  public void load(Map<String, String> copy, String state) {
    for (String line : state.lines().toList()) {
      String[] pair = line.split("=", 2);
      if (copy.put(pair[0], pair[1]) != null) {
        calls.world.fail("exactly once", this + " is given " + pair[0] + " twice in a rebuild");
      }
    }
  }
}
