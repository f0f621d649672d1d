package org.raftactors.testkit.internal.actors;

import java.util.function.UnaryOperator;
import org.raftactors.internal.commands.calls.CallKind;

/** Is implemented by the storages of a {@link Plan} whose state machines have handlers. */
public interface CallSource {

  /**
   * Asks the application for new handlers, which all later storages get. Called once for each run.
   *
   * @param around may wrap each kind
   */
  void renewCalls(UnaryOperator<CallKind> around);
}
