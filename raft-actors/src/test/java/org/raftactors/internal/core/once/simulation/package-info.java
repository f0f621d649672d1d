/**
 * Random schedules of sessions, request ids, tickets and timers over partitions that split and
 * merge.
 */
@NullMarked
package org.raftactors.internal.core.once.simulation;

import org.jspecify.annotations.NullMarked;
