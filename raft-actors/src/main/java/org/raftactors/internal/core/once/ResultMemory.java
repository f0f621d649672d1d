package org.raftactors.internal.core.once;

/** The part of a node's memory in which one table keeps the encoded results of requests. */
public interface ResultMemory {

  /** For a table that only its own bound limits. */
  ResultMemory UNSHARED =
      new ResultMemory() {
        @Override
        public long allowance() {
          return Long.MAX_VALUE;
        }

        @Override
        public void hold(long bytes) {}
      };

  /** Returns the bytes that the table may hold now. */
  long allowance();

  /** Tells the other tables of the node how many bytes this table holds now. */
  void hold(long bytes);

  /**
   * Returns the memory for a table that this table is going to absorb. The merged table keeps no
   * more than this table's allowance, so further results need not be read.
   */
  default ResultMemory forSource() {
    ResultMemory survivor = this;
    return new ResultMemory() {
      @Override
      public long allowance() {
        return survivor.allowance();
      }

      @Override
      public void hold(long bytes) {} // The survivor reports these results after the merge.
    };
  }
}
