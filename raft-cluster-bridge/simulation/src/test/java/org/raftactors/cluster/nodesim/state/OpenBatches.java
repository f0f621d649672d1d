package org.raftactors.cluster.nodesim.state;

import org.raftactors.ApplyContext;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * Lets commands write far more than they carry, and judges the bytes that one state machine writes
 * between the ends of its batches.
 */
public final class OpenBatches {

  /** The commands of a machine are bulky if its settings have this path. */
  public static final String SETTING = "simulation.bulky-commands";

  /** Counts the batches that have reached the bound. */
  public static final String FULL = "state on disk: full batch";

  /** The bound that the manual states. */
  private static final long BOUND = 4 << 20;

  private static final byte[] BALLAST = new byte[512 << 10];

  private final Machine machine;
  private long written;

  OpenBatches(Machine machine) {
    this.machine = machine;
  }

  /** Wraps a ledger. A command deletes its large row again, so that snapshots stay small. */
  DiskMachine<String, String, String> around(DiskLedger ledger) {
    if (!machine.settings().containsKey(SETTING)) {
      return ledger;
    }
    return new DiskMachine<>() {
      @Override
      public String apply(ApplyContext context, String command, DiskState state) {
        if (context.placeInEntry() == 0 && written >= BOUND) {
          machine
              .state()
              .world()
              .fail("heap", machine + " continues a batch of " + written + " bytes");
        }
        String result = ledger.apply(context, command, state);
        Rows rows = state.of(command.substring(0, command.indexOf(' ')));
        rows.put("ballast", PlainCodecs.BYTES, BALLAST);
        rows.delete("ballast");
        written += BALLAST.length;
        return result;
      }

      @Override
      public String query(String query, DiskState state) {
        return ledger.query(query, state);
      }
    };
  }

  void ended() {
    if (written >= BOUND) {
      machine.state().world().count(FULL);
    }
    written = 0;
  }
}
