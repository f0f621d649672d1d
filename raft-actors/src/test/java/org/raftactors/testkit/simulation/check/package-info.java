/**
 * Properties that must hold across the replicas of a simulated cluster. They are checked after
 * every step, against the disks and everything that leaves a replica.
 */
@NullMarked
package org.raftactors.testkit.simulation.check;

import org.jspecify.annotations.NullMarked;
