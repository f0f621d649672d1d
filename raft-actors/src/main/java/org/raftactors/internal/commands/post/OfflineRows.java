package org.raftactors.internal.commands.post;

import java.nio.file.Path;
import org.raftactors.StateMachineFactory;

/** The service by which a tool gets rows without an application, if it has the module for rows. */
public interface OfflineRows {

  /** A temporary store. Its state machines apply records, and must be given no command. */
  record Store(StateMachineFactory<Object, Object, Object> factory, Runnable close) {}

  /** Makes a store in a new folder of a directory. */
  Store open(Path directory);
}
