package org.raftactors.persistence.rocksdb.internal.format;

import java.util.List;

/**
 * The history of a store as the writer thread extends it: numbers batches, runs the hash over them,
 * and puts both into every batch, so that the database and its mark can be compared. After a
 * failure it is read again from what is durable.
 */
public final class BatchHistory {

  private StorePosition durable;
  private long hash;
  private long marks;
  private StorePosition marked;

  public BatchHistory(HistoryEntry stored) {
    this.durable = stored.position();
    this.hash = stored.position().hash();
    this.marks = stored.marks();
    this.marked = stored.marked();
  }

  /** Something that the batch under construction changes. */
  public void changes(long where, long what) {
    hash = StorePosition.fold(hash, where, what);
  }

  /** A range of keys that the batch under construction deletes. */
  public void deletes(RangeReader.Range range) {
    changes(StoreKeys.id(range.from()), ~StoreKeys.sequenceNr(range.from()));
    changes(StoreKeys.id(range.until()), ~StoreKeys.sequenceNr(range.until()));
  }

  /** Completes a batch that is not empty. */
  public Batch complete(List<Change> all) {
    changes(durable.batch() + 1, 0);
    return new Batch(durable.hash(), new HistoryEntry(next(), marks, marked), all);
  }

  public void committed() {
    durable = next();
  }

  private StorePosition next() {
    return new StorePosition(durable.batch() + 1, hash);
  }

  public StorePosition durable() {
    return durable;
  }

  public void marked(Mark mark) {
    marks = mark.count();
    marked = mark.position();
  }
}
