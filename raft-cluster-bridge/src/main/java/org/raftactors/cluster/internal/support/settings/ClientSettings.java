package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of a client; {@code raft-actors.node.client} explains each.
 *
 * @param deadline for a request whose caller gives none
 * @param maxInFlight requests under way or waiting, beyond which more are rejected
 * @param maxInFlightBytes the same bound for the bytes of their commands and queries
 * @param readAttemptTimeout time limit for one replica to answer a read
 * @param backOffMin the first upper bound of the random pause before a retry
 * @param backOffMax the last one
 * @param suspectAfter silence of a leader after which the replicas are asked for another one
 * @param giveUpGrace time for which answers of a replaced leader are still awaited
 * @param linger longest wait of a proposal for others to leave with; zero for none
 * @param adaptsLinger true if proposals linger only while their callers come back in time
 */
public record ClientSettings(
    Duration deadline,
    int maxInFlight,
    long maxInFlightBytes,
    Duration readAttemptTimeout,
    Duration backOffMin,
    Duration backOffMax,
    Duration suspectAfter,
    Duration giveUpGrace,
    Duration linger,
    boolean adaptsLinger) {

  private static final String PATH = "raft-actors.node.client";
  private static final Duration AUTO_LINGER = Duration.ofMillis(10);

  /** Reads and checks the settings. */
  public static ClientSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    var unused = ExactlyOnceSettings.read(config); // a mistake there is found before a store opens
    Duration milli = Duration.ofMillis(1);
    Duration minute = Duration.ofMinutes(1);
    Duration backOffMin = reader.duration("back-off-min", milli, minute);
    Duration backOffMax = reader.duration("back-off-max", milli, minute);
    reader.check(
        backOffMax.compareTo(backOffMin) >= 0,
        "back-off-max",
        "at least back-off-min = " + backOffMin.toMillis() + " ms");
    boolean adaptsLinger = reader.is("linger", "auto");
    var plan = new MemoryPlan(config, ProcessEnvironment.ofCaller().maxHeapBytes());
    long withoutReserve = plan.share(HeapUse.CLIENT).size() / 5 * 4;
    var settings =
        new ClientSettings(
            reader.duration("deadline", milli, Duration.ofHours(1)),
            reader.number("max-in-flight", 1, 10_000_000),
            reader.sizeOrAuto("max-in-flight-bytes", 1, withoutReserve),
            reader.duration("read-attempt-timeout", milli, minute),
            backOffMin,
            backOffMax,
            reader.duration("suspect-after", Duration.ofMillis(10), minute),
            reader.duration("give-up-grace", Duration.ZERO, minute),
            adaptsLinger ? AUTO_LINGER : linger(reader),
            adaptsLinger);
    reader.refuseOtherKeys("exactly-once");
    return settings;
  }

  private static Duration linger(SettingsReader reader) {
    return reader.duration(
        "linger",
        value -> !value.isNegative() && value.compareTo(Duration.ofSeconds(1)) <= 0,
        "from 0 ms to 1000 ms, or auto");
  }
}
