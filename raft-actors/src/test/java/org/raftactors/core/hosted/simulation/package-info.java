/**
 * Random schedules of sessions, request ids, tickets and timers over partitions that split and
 * merge.
 */
@NullMarked
package org.raftactors.core.hosted.simulation;

import org.jspecify.annotations.NullMarked;
