package org.raftactors.state;

import org.raftactors.ApplyContext;

/** Answers each request with itself, and touches no rows. */
public final class Echo implements DiskMachine<String, String, String> {
  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    return command;
  }

  @Override
  public String query(String query, DiskState state) {
    return query;
  }
}
