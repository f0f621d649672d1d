package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** A running system that keeps the numbered accounts of the scenario {@code wallet}. */
interface Bank {

  int OPENING_CENTS = 1_000_000;

  /** Each write moves one cent, and has a new request id. */
  enum Operation {
    DEPOSIT,
    TRANSFER,
    READ
  }

  String name();

  /** Opens accounts until there are so many. Each opening leaves a request id. */
  void openUpTo(int accounts) throws Exception;

  /** Stores request ids for the first accounts, until there are so many ids. */
  void fillUpTo(int ids, int accounts) throws Exception;

  void prewarm(int accounts, int seconds) throws Exception;

  /** Loads the first accounts at random, and returns at least {@code ops_s} and {@code p99_us}. */
  ObjectNode measure(Operation operation, int accounts, int window, int seconds) throws Exception;

  /** Returns the cents that were paid in, minus the sum of all balances. */
  long missingCents() throws Exception;
}
