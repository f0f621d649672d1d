package org.raftactors.core.planted;

import java.util.List;
import org.raftactors.core.planted.PlantedBug.Edit;

/** Bugs in the table and in the client's rules. Each names the violations that may reveal it. */
final class HostedBugs {
  private static final String LANE = "client/Lane";
  private static final String TWICE = "applied twice";
  private static final String ORDER = "out of order";
  private static final String DIFFER = "replicas differ";
  private static final String UNTRUE = "untrue answer";
  private static final String NOT_OPEN = "committed but not open";
  private static final String NOT_PENDING = "fired but not pending";

  static final List<PlantedBug> ALL =
      List.of(
          bug(
              "after-fixed-at-first-sending",
              "stuck",
              edit(LANE, "numbered.lowerKey(request.number)", "request.number - 1")),
          bug(
              "refusal-taken-as-the-request's",
              "refused but applied",
              edit("client/Request", "unrefused++;", "unrefused = 1;")),
          bug("no-test-against-the-head", ORDER, edit("LaneState", " || number <= head)", ")")),
          bug("no-after", ORDER, edit("LaneState", "entry.after() > head || ", "")),
          bug(
              "expired-sent-again-in-doubt",
              TWICE + "|" + ORDER + "|refused but",
              edit(LANE, "case NEVER -> take", "case NEVER, EXPIRED -> take"),
              edit(LANE, "case EXPIRED ->", "case ABSENT ->")),
          bug(
              "renewed-in-doubt",
              TWICE + "|" + ORDER + "|refused but",
              edit(LANE, "if (renewing && !request.isInDoubt())", "if (renewing)")),
          bug(
              "lane-id-chosen-by-the-client",
              TWICE + "|" + ORDER + "|" + UNTRUE,
              edit(LANE, "private final long ttlMillis;", "private long ttlMillis;"),
              edit(LANE, "(partition, outcome.index())", "(partition, ttlMillis++)"),
              edit(
                  "Lanes",
                  "step.entry.index());",
                  "entry.ttlMillis()); if (!byId.containsKey(id))")),
          bug(
              "numbers-out-of-order",
              ORDER,
              edit(
                  LANE,
                  "waiting.iterator().next()",
                  "List.copyOf(waiting).get(waiting.size() - 1)")),
          bug(
              "floor-above-an-open-request",
              TWICE + "|" + ORDER,
              edit(LANE, "floor(),", "request.number - 1,")),
          bug(
              "record-dropped-with-its-result",
              DIFFER,
              edit("LaneState", "lost = lost.plus(number, number);", "")),
          bug(
              "replay-skips-the-time-of-other-entries",
              DIFFER,
              edit("HostedTable", "} else {", "} else if (false) {")),
          bug(
              "snapshot-renews-lanes",
              DIFFER,
              edit("HostedRestore", "ttlMillis, leftMillis,", "ttlMillis, ttlMillis,")),
          bug(
              "second-copy-shown-to-readers",
              "a reader",
              edit("HostedTable", "step.wasSkipped()", "false")),
          bug(
              "clock-follows-a-leap",
              TWICE + "|" + NOT_PENDING + "|" + UNTRUE,
              edit("TableState", "Math.min(elapsed, HostedTable.MAX_STEP_MILLIS)", "elapsed")),
          bug(
              "id-without-its-position",
              UNTRUE,
              edit("TableState", "new Key(entry.position(), id)", "new Key(0, id)")),
          bug(
              "id-without-its-owner",
              UNTRUE,
              edit("TableState", "ids.find(key, step.owner,", "ids.find(key, Envelope.NO_OWNER,")),
          bug(
              "row-of-an-older-release-not-found",
              TWICE + "|" + UNTRUE + "|" + NOT_PENDING,
              edit("OwnedRows", " || row.owner().equals(Envelope.NO_OWNER) ?", " ?")),
          bug(
              "retry-from-a-lagging-node-not-found",
              TWICE + "|" + UNTRUE + "|" + NOT_PENDING,
              edit("OwnedRows", "return any || row", "return row")),
          bug(
              "fingerprint-ignored",
              UNTRUE,
              edit("Receipts", "receipt.fingerprint == fingerprint", "true")),
          bug(
              "ids-not-in-the-snapshot",
              DIFFER,
              edit("ImageWriter", "receipts(RowKind.ID, rows.ids());", "")),
          bug(
              "ids-never-expire",
              "never forgotten|.* is no duration",
              edit("TableState", "ids.expire(clock);", "")),
          bug(
              "decided-ticket-forgotten-at-once",
              TWICE + "|" + NOT_OPEN + "|" + UNTRUE,
              edit("Tickets", "clock + ticket.keepMillis()", "clock + 1")),
          bug(
              "rollback-leaves-the-ticket-open",
              NOT_OPEN + "|" + UNTRUE,
              edit("Tickets", "settle(ticket, ", "if (entry.commit()) settle(ticket, ")),
          bug(
              "ticket-expires-late",
              NOT_OPEN + "|" + UNTRUE,
              edit("Tickets", "+ entry.ttlMillis()", "+ 2 * entry.ttlMillis()")),
          bug(
              "commit-without-its-commands",
              "applied without",
              edit("Tickets", "!entry.body().equals(ticket.body())", "false")),
          bug(
              "fired-timer-stays-pending",
              TWICE + "|never forgotten|" + UNTRUE,
              edit("Timers", "step.apply();\n    pending.remove(timer);", "step.apply();")),
          bug(
              "fire-of-an-earlier-set",
              TWICE + "|" + NOT_PENDING,
              edit("Timers", "timer.index() != entry.setIndex()", "false"),
              edit("Timers", "!entry.body().equals(timer.body())", "false")),
          bug(
              "fire-trusts-the-leader's-clock",
              "fired early",
              edit("Timers", "step.entry.timestampMillis() < timer.dueMillis()", "false")),
          bug(
              "late-copy-sets-the-timer-again",
              TWICE + "|" + NOT_PENDING + "|" + UNTRUE,
              edit("TableState", "first != null", "first != null && !(entry instanceof SetTimer)"),
              edit("TableState", "ids.keep(", "if (first == null) ids.keep(")),
          bug(
              "late-copy-cancels-again",
              "never fired|" + UNTRUE,
              edit("TableState", "ids.keep(", "if (!(entry instanceof CancelTimer)) ids.keep(")),
          bug(
              "timers-not-in-the-snapshot",
              DIFFER + "|never fired",
              edit("ImageWriter", "deferred(RowKind.TIMER, rows.timers());", "")),
          bug(
              "lanes-stay-open-over-a-split",
              TWICE + "|" + ORDER + "|" + DIFFER,
              edit("LaneState", "closed || number", "number"),
              edit(
                  "LaneState",
                  "head = Math.max(head, number);",
                  "if (closed && number > head) { Ranges own = Ranges.EMPTY; for (int i = 0; i <"
                      + " lost.count(); i++) own = own.plus(lost.first(i), lost.last(i)); lost ="
                      + " own.plus(number, number); } head = Math.max(head, number);")),
          bug(
              "records-not-moved",
              TWICE + "|" + DIFFER + "|refused but",
              edit("Reshaping", "applied,", "Ranges.EMPTY,"),
              edit("Reshaping", "owns.test(row.position())", "false")),
          bug(
              "new-owner-not-asked",
              TWICE + "|" + ORDER,
              edit(LANE, "if (request.isInDoubt())", "if (false)")),
          bug(
              "expired-question-sent-again",
              TWICE + "|" + ORDER + "|refused but",
              edit(LANE, "case NEVER -> {", "case NEVER, EXPIRED -> {")),
          bug(
              "later-command-overtakes-a-question",
              ORDER,
              edit(
                  LANE,
                  "waiting.iterator().next()",
                  "waiting.stream().filter(r -> r.question =="
                      + " null).findFirst().orElse(waiting.iterator().next())")),
          bug(
              "ids-lost-in-a-merge",
              TWICE + "|" + NOT_PENDING + "|" + UNTRUE + "|never fired|refused but",
              edit("Reshaping", "other.ids()", "List.of()")),
          bug(
              "timers-in-both-parts",
              TWICE + "|" + NOT_PENDING + "|" + UNTRUE,
              edit("Reshaping", "deferred(rows.timers(), owns)", "rows.timers()")),
          bug(
              "tickets-lost-in-a-merge",
              "open but not|" + UNTRUE,
              edit("Reshaping", "other.openTickets()", "List.of()")),
          bug(
              "outcome-keeps-its-index",
              "token of another log",
              edit("Reshaping", "r.outcome().withoutEntry()", "r.outcome()")));

  private HostedBugs() {}

  private static PlantedBug bug(String name, String violations, Edit... edits) {
    return new PlantedBug(name, violations, List.of(edits));
  }

  private static Edit edit(String type, String original, String replacement) {
    return new Edit("hosted/" + type + ".java", original, replacement);
  }
}
