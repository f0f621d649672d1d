/**
 * Plans of schedules: parameters, faults and clients' operations, all drawn from one seed before
 * the schedule runs. They are lists from which parts can be taken out.
 */
@NullMarked
package org.raftactors.testkit.simulation.plan;

import org.jspecify.annotations.NullMarked;
