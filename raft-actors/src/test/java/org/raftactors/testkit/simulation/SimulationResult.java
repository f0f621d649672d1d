package org.raftactors.testkit.simulation;

import org.jspecify.annotations.Nullable;
import org.raftactors.testkit.simulation.check.Violation;

/**
 * Result of one schedule.
 *
 * @param seed of the schedule
 * @param events inputs of the cores: messages, requests, turns to write, completions, ticks
 * @param committed entries that were committed
 * @param operations that clients finished with a result
 * @param virtualNanos duration in virtual time
 * @param fingerprint a hash of all that happened: the same for the same seed, on every machine
 * @param undecided true if it would take too long to judge what the clients saw
 * @param violation the first violated property; null if all held
 */
public record SimulationResult(
    long seed,
    long events,
    long committed,
    long operations,
    long virtualNanos,
    long fingerprint,
    boolean undecided,
    @Nullable Violation violation) {}
