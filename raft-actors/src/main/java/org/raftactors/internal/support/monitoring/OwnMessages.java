package org.raftactors.internal.support.monitoring;

import java.io.EOFException;
import java.nio.BufferUnderflowException;
import java.nio.charset.MalformedInputException;
import java.util.Set;
import org.raftactors.ForeignTokenException;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.LogCompactedException;
import org.raftactors.PartitionGoneException;

/**
 * Recognizes the exceptions that the library throws within a call of the application, and whose
 * messages hold only its own words, numbers and names of classes. These exceptions have the JDK's
 * types, so they are told by the class that has made them.
 */
final class OwnMessages {

  private static final String ROOT = "org.raftactors.";

  /** No message of these classes may quote a key or a value, except through that of its cause. */
  private static final Set<String> AUTHORS =
      Set.of(
          "CborCodec",
          "FrozenMap",
          "KeyRange",
          "internal.support.codec.bounded.KeyedCodec",
          "PlainCodecs",
          "StateMachine",
          "internal.actor.machine.evaluating.Evaluation",
          "internal.actor.machine.answering.ResultWriter",
          "internal.actor.machine.starting.StagedSource",
          "cluster.ProjectionTarget",
          "cluster.RaftProjection",
          "cluster.WebRequest",
          "cluster.internal.client.projection.ClusterMarks",
          "cluster.internal.client.projection.Offset",
          "cluster.internal.client.projection.RowPages",
          "cluster.internal.client.projection.Runner",
          "cluster.work.OutboxFormat",
          "http.WebCall",
          "journal.internal.machine.Answer",
          "journal.internal.machine.Command",
          "journal.internal.machine.In",
          "journal.internal.machine.Index",
          "journal.internal.machine.Query",
          "internal.commands.snapshot.SnapshotInput",
          "internal.commands.snapshot.SnapshotOutput",
          "state.Calls",
          "state.Rows",
          "state.internal.rows.Access",
          "state.internal.rows.Call",
          "state.internal.rows.Catalog",
          "state.internal.rows.DiskMachineFactory",
          "state.internal.rows.KeyRows",
          "state.internal.rows.RowsMachine",
          "state.internal.rows.RowsPost",
          "state.internal.rows.ScheduledRows",
          "state.internal.rows.SnapshotParser",
          "state.internal.rows.SplitPart",
          "internal.commands.stream.AppliedCommand");

  private OwnMessages() {}

  /** Tells whether the message of an exception is free of data, provided that its cause is. */
  static boolean quotesNoData(Throwable failure) {
    if (failure instanceof ReturnedNull
        || failure instanceof KeyNotOwnedException
        || failure instanceof ForeignTokenException
        || failure instanceof LogCompactedException
        || failure instanceof PartitionGoneException
        || failure.getClass() == MalformedInputException.class
        || failure.getClass() == BufferUnderflowException.class
        || (failure.getClass() == EOFException.class && failure.getMessage() == null)) {
      return true;
    }
    return AUTHORS.contains(author(failure));
  }

  /** Names the class of the library that has made an exception, or returns an empty text. */
  static String author(Throwable failure) {
    StackTraceElement[] trace = failure.getStackTrace();
    String author = trace.length == 0 ? "" : trace[0].getClassName().split("\\$", 2)[0];
    return author.startsWith(ROOT) ? author.substring(ROOT.length()) : "";
  }
}
