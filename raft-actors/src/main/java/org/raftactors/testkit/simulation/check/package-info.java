/**
 * Properties that must hold across the replicas of a simulated cluster. They are checked after
 * every step, against the disks and everything that leaves a replica.
 */
@InternalApi
@NullMarked
package org.raftactors.testkit.simulation.check;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
