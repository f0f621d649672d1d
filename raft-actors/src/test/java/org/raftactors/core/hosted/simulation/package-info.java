/** Random schedules of sessions, request ids, tickets and timers over one committed log. */
@NullMarked
package org.raftactors.core.hosted.simulation;

import org.jspecify.annotations.NullMarked;
