package org.raftactors.state.internal.storage;

/** A {@link MemoryDisk} as one simulated process sees it. */
public final class MemoryStorage implements Storage {

  private final MemoryDisk disk;
  private volatile boolean ended;

  /** Gives a new process its access. The previous process must have {@linkplain #end ended}. */
  public MemoryStorage(MemoryDisk disk) {
    this.disk = disk;
  }

  /** Ends the process without a flush. Whatever is left of it cannot touch the disk any more. */
  public void end() {
    if (!ended) {
      ended = true;
      disk.crash();
    }
  }

  private MemoryDisk disk() {
    if (ended) {
      throw Fault.OTHER.failure("The process of the simulated state store has ended", null);
    }
    return disk;
  }

  @Override
  public String location() {
    return "the simulated disk";
  }

  @Override
  public boolean exists() {
    return disk.keepsDamaged() || !disk.entries().isEmpty();
  }

  @Override
  public Database open() {
    return disk().open();
  }

  @Override
  public void setAside() {
    disk().setAside();
  }

  @Override
  public boolean keepsDamaged() {
    return disk.keepsDamaged();
  }

  @Override
  public void deleteDamaged() {
    disk().deleteDamaged();
  }

  @Override
  public boolean lacksRoom() {
    return disk.lacksRoom();
  }
}
