package org.raftactors.cluster.internal.support.settings;

import java.time.Duration;

/**
 * Settings of a node that is to join a cluster that exists.
 *
 * @param wanted true if a node without data joins instead of creating a cluster
 * @param replaces the node whose place it takes, empty if none
 * @param timeout longest time until it is taken in
 */
public record JoinSettings(boolean wanted, String replaces, Duration timeout) {}
