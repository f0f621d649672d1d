/**
 * Makes the calls to other systems that commands have stored.
 *
 * <p>A command stores a <i>call</i> in the same step as its rows. After the commit, the leader
 * makes <i>attempts</i>, each of which runs the application's handler and writes nothing. The first
 * <i>outcome</i> that reaches the log deletes the call and its deadline, and becomes a letter from
 * the key to itself. A deadline is a scheduled command whose name is the call's id, and sending it
 * deletes the call, too. So the key gets at most one of both commands.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.calls;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
